package table_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/table"
)

// read returns the header and the rows, or the error.
func read(in io.Reader) string {
	r, err := table.NewReader(in, table.Named("time", "node", "date"))
	if err != nil {
		return err.Error()
	}
	all := strings.Join(r.Header, "|")
	for row, err := range r.All() {
		if err != nil {
			return err.Error()
		}
		all += fmt.Sprintf(" %d:%s", row.Line, strings.Join(row.Cells, "|"))
	}
	return all
}

func TestRows(t *testing.T) {
	for text, want := range map[string]string{
		"":                                    "",
		"0,a\n1,b":                            "1|2 1:0|a 2:1|b",
		"node,0\nnode,1":                      "1|2 1:node|0 2:node|1",
		"\ufeffx; y\r\n\r\n0,5; a\r;\n1;b":    "x|y 3:0,5|a 5:1|b",
		"\xff\xfe1\x00\t\x00\x3d\xd8\x00\xde": "1|2 1:1|😀",
		"\xfe\xff\x001\x00|\x00a":             "1|2 1:1|a",
		"sep=,\n1,a;b\n2,c;d":                 "1|2 2:1|a;b 3:2|c;d",
		"# a\nDate,2026-03-02\ntime,x\n0,a\ntime,x\n1,b": "time|x 4:0|a 6:1|b",
		"time\n0,5\n1,5": "time 2:0,5 3:1,5",
		"2026-03-01 12:00:00  a\n2026-03-01 1:00 PM b": "1|2 1:2026-03-01 12:00:00|a 2:2026-03-01 1:00 PM|b",
		"0,\" a,\"\"\n#b\"\n#c\n#N/A,d\"":              "1|2 1:0| a,\"\n#b 4:#N/A|d\"",
		"0,a\n1,b,c":                                   `line 2: 3 columns, expected 2; quote a value that contains ','`,
		"0,a\n1,\"b\n2,c":                              `line 2: a quote is not closed, or text follows a closing quote: write a quote inside quotes as ""`,
		"0,\"a\"b":                                     `line 1: a quote is not closed, or text follows a closing quote: write a quote inside quotes as ""`,
		"PK\x03\x04\x00":                               "line 1: the input is not text: unpack an archive, save a workbook as CSV, or save UTF-16 with a byte order mark",
		"\xff\xfe1\x002":                               "line 1: the UTF-16 text is cut off, or has an invalid character: expected a complete file",
	} {
		assert.Equal(t, want, read(iotest.OneByteReader(strings.NewReader(text))), "%q", text)
	}
	require.True(t, strings.HasSuffix(read(strings.NewReader(strings.Repeat("1,a\n", 3000))), " 2999:1|a 3000:1|a"))
	require.Equal(t, "unexpected EOF", read(iotest.ErrReader(io.ErrUnexpectedEOF)))
}

func TestLongLineIsRejectedEarly(t *testing.T) {
	in := strings.NewReader("0\n" + strings.Repeat("1", 4*table.MaxLine))
	require.Contains(t, read(in), "line 2: longer than 1 MiB")
	require.Greater(t, in.Len(), 2*table.MaxLine)
}

func TestTimes(t *testing.T) {
	for text, want := range map[string]string{
		"1772409600.000000001":        "2026-03-02T00:00:00.000000001Z",
		"1772409600001":               "2026-03-02T00:00:00.001Z",
		"1772409600000001,5":          "2026-03-02T00:00:00.0000015Z",
		"1772409600000000001":         "2026-03-02T00:00:00.000000001Z",
		"1.7724096e9":                 "2026-03-02T00:00:00Z",
		"-0.25":                       "1969-12-31T23:59:59.75Z",
		"time_ms\n1500":               "1970-01-01T00:00:01.5Z",
		"2026-03-02 01:00:00,5+01:00": "2026-03-02T00:00:00.5Z",
		"1,200\n2,5":                  "1970-01-01T00:00:02.5Z",
		"1,200":                       "may be 1200 or 1.2",
		"1.5\n2,5":                    "written like the others",
		"1772409600000\n1772409601":   "units of 1ms",
		"01/02/2026":                  "--time-format",
		"2026-03-02T00:00:00Z\n2026-03-02T00:00:01": "in all rows or in none",
	} {
		r, err := table.NewReader(strings.NewReader("time\n"+text), table.Named("time", "time_ms"))
		require.NoError(t, err)
		times, got := r.Times(0, table.Times{}), ""
		for _, row := range r.Sample {
			at, err := times.Parse(row.Cell(0))
			if got = at.UTC().Format(time.RFC3339Nano); err != nil {
				got = err.Error()
				break
			}
		}
		require.Contains(t, got, want, text)
	}
}
