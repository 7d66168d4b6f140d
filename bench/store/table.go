package main

import (
	"fmt"
	"io"
	"strings"
)

// heading begins a table. Its first columns have text, the others figures.
func (b *bench) heading(texts int, columns ...string) {
	fmt.Fprintf(b.out, "| %s |\n|%s%s\n", strings.Join(columns, " | "), strings.Repeat("---|", texts), strings.Repeat("--:|", len(columns)-texts))
}

// table brings the rows of one load together, whenever they were measured.
type table struct {
	loads []string
	rows  map[string][]string
}

// add adds a row. Both parts may have several cells.
func (t *table) add(load, rest string) {
	if t.rows == nil {
		t.rows = map[string][]string{}
	}
	if t.rows[load] == nil {
		t.loads = append(t.loads, load)
	}
	t.rows[load] = append(t.rows[load], rest)
}

func (t *table) print(out io.Writer) {
	for _, load := range t.loads {
		first := load
		for _, rest := range t.rows[load] {
			fmt.Fprintf(out, "| %s | %s |\n", first, rest)
			first = strings.Repeat(" | ", strings.Count(load, "|"))
		}
	}
}

// short writes a figure with at least two significant digits, down to 0.001.
func short(x float64) string {
	digits := 0
	for limit := 10.0; x > 0 && x < limit && digits < 4; limit /= 10 {
		digits++
	}
	return fmt.Sprintf("%.*f", digits, x)
}

func clients(n int) string {
	if n == 1 {
		return "1 client"
	}
	return fmt.Sprint(n, " clients")
}
