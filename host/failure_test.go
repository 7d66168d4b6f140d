package host_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/outcome"
)

// errors.Is takes the ErrClosed of any service for that of the host.
func TestAFailureByAClosedServiceIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, g, _ := start(t, config(transporttest.New(1), disktest.New(1).Folder(), 1), 1)
		failure := fmt.Errorf("commit: %w", outcome.Closed("replicated: closed"))
		g.Fail(failure)
		require.ErrorIs(t, h.Close(), failure)
	})
}
