package meter

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestACopyIsLoggedOncePerIntervalUntilTheNodeStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		stopped := false
		closed := errors.New("closed")
		m := New(nil, Config{
			Logger:  slog.New(slog.NewTextHandler(&log, nil)),
			What:    "copying",
			Total:   100,
			Stopped: func() bool { return stopped },
			Closed:  closed,
		})
		w := m.Writer(io.Discard)
		for range 5 {
			time.Sleep(interval / 2) // virtual
			_, err := w.Write([]byte("abc"))
			require.NoError(t, err)
		}
		require.Equal(t, 2, strings.Count(log.String(), "copying"))
		require.Contains(t, log.String(), "total=100 group=0 bytes=12")

		stopped = true
		_, err := io.ReadAll(m.Reader(strings.NewReader("abc")))
		require.ErrorIs(t, err, closed)
	})
}
