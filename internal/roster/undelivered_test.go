package roster

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnUnreadableFileIsNoReasonToGiveUpData(t *testing.T) {
	r := new(Roster)
	require.ErrorContains(t, r.Undelivered(errors.New("no member responds")), giveUpData)

	err := r.Undelivered(&fs.PathError{Op: "open", Path: "IDENTITY", Err: syscall.EIO})
	require.ErrorIs(t, err, syscall.EIO)
	require.NotContains(t, err.Error(), giveUpData)
}
