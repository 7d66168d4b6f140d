package ring

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/explore/plain"
)

func TestBrowse(t *testing.T) {
	if os.Getenv("BROWSE") == "" {
		t.Skip("run BROWSE=1 go test -v -timeout 0 -run TestBrowse, and stop it with Ctrl-C")
	}
	require.NoError(t, picture.Serve(t.Context(), plain.System(3, safe), "", os.Stdout))
}
