package format

import (
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
)

// readHeaderless reads a table in which every row is a record. Its columns are named
// 1, 2 and so on, and its rows may differ in length.
func (c *calls) readHeaderless(r io.Reader) error {
	// Package table looks for a header only above the first number, so a line with a
	// number goes first. That line has every separator, and so favors none of them.
	const prefix = "0\t0;0;0|0|0,0,0 0\n"
	t, err := table.NewReader(io.MultiReader(strings.NewReader(prefix), r), table.Named())
	if err != nil {
		return withoutPrefix(err)
	}
	t.Sample, t.Header = t.Sample[1:], nil
	for _, row := range t.Sample {
		for len(t.Header) < len(row.Cells) {
			t.Header = append(t.Header, strconv.Itoa(len(t.Header)+1))
		}
	}
	return c.readRows(t, func(yield func(table.Row, error) bool) {
		for row, err := range t.All() {
			row.Line--
			if !yield(row, withoutPrefix(err)) {
				return
			}
		}
		t.Doubtful = max(t.Doubtful-1, 0)
	})
}

// withoutPrefix corrects the line of an error for the line that readHeaderless adds.
func withoutPrefix(err error) error {
	var flaw *table.Error
	if errors.As(err, &flaw) {
		return &table.Error{Line: flaw.Line - 1, Err: flaw.Err}
	}
	return err
}
