package inbound

import (
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/machine"
)

type text string

func (s text) AppendTo(b []byte) []byte { return append(b, s...) }
func (s text) String() string           { return string(s) }

type bulk struct{ text }

func (bulk) Bulk() {}

type express struct{ text }

func (express) Express() (machine.Message, bool) { return text("heartbeat"), false }

type codec struct{ machine.Codec }

func (codec) DecodeMessage(b []byte) (machine.Message, error) {
	switch s := text(b); s {
	case "bulk":
		return bulk{s}, nil
	case "express":
		return express{s}, nil
	case "plain":
		return s, nil
	}
	return nil, errors.New("unknown type")
}

func TestWhatReachesTheMachine(t *testing.T) {
	for name, c := range map[string]struct {
		ignored, throttled bool
		want               []string
		warnings           int
	}{
		"usual":     {want: []string{"bulk", "express", "plain"}, warnings: 1},
		"throttled": {throttled: true, want: []string{"heartbeat", "plain"}, warnings: 1},
		"ignored":   {ignored: true},
	} {
		var log strings.Builder
		in := inbox.New(nil)
		r := New(nil, Config{
			Codec:     codec{},
			Inbox:     in,
			Logger:    slog.New(slog.NewTextHandler(&log, nil)),
			Ignores:   func(machine.NodeID) bool { return c.ignored },
			Throttled: func() bool { return c.throttled },
		})
		for _, m := range []string{"bulk", "garbage", "express", "garbage", "plain"} {
			r.Message(2, []byte(m))
		}
		var received []string
		for _, e := range in.Close() {
			received = append(received, e.Message.String())
		}
		require.Equal(t, c.want, received, name)
		require.Equal(t, c.warnings, strings.Count(log.String(), "undecodable"), name)
	}
}
