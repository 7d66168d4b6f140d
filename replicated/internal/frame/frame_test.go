package frame

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/message"
)

func TestRequestsShareABudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(nil, nil)
		first, second, third := loan{budget: b}, loan{budget: b}, loan{budget: b}
		require.NoError(t, first.raise(MaxReceiving))
		require.NoError(t, second.raise(1), "one may exceed the limit")
		require.NoError(t, second.raise(message.MaxRequest))
		require.ErrorIs(t, third.raise(1), ErrNoMemory)
		time.AfterFunc(time.Second, second.repay)
		third = loan{budget: b}
		require.NoError(t, third.raise(message.MaxRequest))
		first.repay()
		third.repay()
		require.Zero(t, b.used)
		require.False(t, b.overdrawn)
	})
}

func TestRead(t *testing.T) {
	for name, test := range map[string]struct {
		size int
		want error
	}{
		"in the buffer":     {size: 10},
		"in several pieces": {size: 3 * pieceSize},
		"too large":         {size: 4 * pieceSize, want: ErrTooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			near, far := net.Pipe()
			defer near.Close()
			sent := message.Query{Text: strings.Repeat("q", test.size)}
			go New(far).Post(context.Background(), sent)

			c := New(near)
			c.MaxRead = 4 * pieceSize
			c.Budget = NewBudget(nil, nil)
			b, err := c.Read()
			require.ErrorIs(t, err, test.want)
			if err == nil {
				require.Equal(t, sent.AppendTo(nil), b)
			}
			require.Zero(t, c.Budget.Used())
		})
	}
}
