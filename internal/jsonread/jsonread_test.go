package jsonread_test

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/jsonread"
)

// recorder records the size of each Read.
type recorder struct {
	io.Reader
	sizes []int
}

func (r *recorder) Read(b []byte) (int, error) {
	r.sizes = append(r.sizes, len(b))
	return r.Reader.Read(b)
}

// The value is so long that the decoder's own buffer outgrows the fixed one.
func TestAllReadsHaveOneSizeAndEndWithTheValue(t *testing.T) {
	long := strings.Repeat("v", 20_000)
	in := &recorder{Reader: strings.NewReader(`["` + long + `"]`)}
	var got []string
	require.NoError(t, jsonread.Value(in, 1<<20, &got))
	require.Equal(t, []string{long}, got)
	require.Equal(t, []int{4096, 4096, 4096, 4096, 4096}, in.sizes)
}

func TestTheLimitIsExact(t *testing.T) {
	var got []int
	require.NoError(t, jsonread.Value(strings.NewReader("[1,2]"), 5, &got))
	require.ErrorIs(t, jsonread.Value(strings.NewReader("[1,2]"), 4, &got), io.ErrUnexpectedEOF)
	require.ErrorIs(t, jsonread.Value(strings.NewReader(""), 4, &got), io.EOF)
}
