package group

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

func FuzzRemote(f *testing.F) {
	f.Add(encodeRequest(Key{Name: "lamps", Bounded: true}.call(-11, true), time.Second))
	f.Add(encodeResponse(-5, nil))
	f.Add(encodeResponse(0, outcome.NotApplied(ErrSoldOut)))
	f.Fuzz(func(t *testing.T, b []byte) {
		if call, timeout, err := decodeRequest(b); err == nil {
			require.Equal(t, b, encodeRequest(call, timeout))
		}
		if value, err := decodeResponse(b); err == nil {
			require.Equal(t, b, encodeResponse(value, nil))
		} else {
			require.NotEqual(t, errors.Is(err, machine.ErrNotApplied), errors.Is(err, machine.ErrUnknown))
		}
	})
}
