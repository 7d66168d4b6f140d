package terminal

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

func TestWriter(t *testing.T) {
	for text, want := range map[string]string{
		"größe\t😀\ufffd\r\n":         "größe\t😀\ufffd\r\n",
		"\x1b]0;a\a\x7f\rb\r":        `\u001b]0;a\u0007\u007f\u000db\u000d`,
		"\u009b\u202e\u2066\x9b\xe2": `\u009b\u202e\u2066\x9b\xe2`,
	} {
		for _, in := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
			var out strings.Builder
			w := NewWriter(&out)
			_, err := io.Copy(w, in)
			require.NoError(t, err)
			require.NoError(t, w.Flush())
			require.Equal(t, want, out.String())
		}
	}
}
