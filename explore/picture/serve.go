package picture

import (
	"context"
	"io"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/explorer"
)

// Serve serves the interactive explorer of a system until ctx ends, and then
// returns nil. It prints the URL to out. The address must be a loopback
// address, such as 127.0.0.1:8080; "" selects a free port.
//
// The explorer checks the safety properties after each event. A URL holds the
// whole path, of at most 500 events, so the server keeps no state.
func Serve(ctx context.Context, system *explore.System, address string, out io.Writer) error {
	return explorer.Serve(ctx, system, nil, address, out)
}
