package stream

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/fake"
)

func TestOnlyACompleteResponseEndsWithoutAnError(t *testing.T) {
	for want, finish := range map[string]func(net.Conn) error{
		"":                           func(net.Conn) error { return nil },
		"the node reports: no space": func(net.Conn) error { return errors.New("no space") },
		ErrLost.Error():              net.Conn.Close,
	} {
		near, far := net.Pipe()
		go Serve(nil, fake.NewNode().Life, far, func(_ context.Context, w io.Writer) error {
			_, err := io.WriteString(w, "data")
			return errors.Join(err, finish(far))
		})
		var received strings.Builder
		err := Receive(t.Context(), near, 0, func(r io.Reader) error {
			_, err := io.Copy(&received, r)
			return err
		})
		require.Equal(t, "data", received.String())
		if want == "" {
			require.NoError(t, err)
		} else {
			require.EqualError(t, err, want)
		}
	}
}
