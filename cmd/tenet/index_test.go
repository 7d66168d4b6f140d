//go:build extended

package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/histories"
)

// indexRow is a recorded history with a known verdict.
type indexRow histories.File

// flags returns the arguments for the row's model and notes.
func (r indexRow) flags() []string {
	flags := []string{"--model", strings.Fields(r.Model)[0]}
	for note, arguments := range map[string][]string{
		"negative balances allowed": {"--negative-balances"},
		"group size 3":              {"--group-size", "3"},
		"registers start as 0":      {"--init", "0"},
		"a :fail cas means the value was observed to differ": {"--failed-cas", "observed"},
	} {
		if strings.Contains(r.Notes, note) {
			flags = append(flags, arguments...)
		}
	}
	return flags
}

// TestIndex checks every recorded history of objects with the command line, and
// compares the verdicts. TestIndexTransactions does this for histories of
// transactions.
func TestIndex(t *testing.T) {
	sample.Deep(t)
	if testing.Short() {
		t.Skip("left out with -short: it takes half a minute, and minutes under the race detector; run without -short")
	}
	type tally struct{ files, valid, invalid, certified int }
	tallies := map[string]*tally{}
	var order []string
	for _, file := range histories.Files(t, "") {
		row := indexRow(file)
		switch strings.Fields(row.Model)[0] {
		case "transactions", "list-append":
			continue
		case "comments": // these rows have no verdict
			continue
		}
		var out, errs bytes.Buffer
		args := append([]string{"history", "check", "--json", "--page", "none"}, row.flags()...)
		code := run(append(args, row.Path), nil, &out, &errs)
		if !assert.Empty(t, errs.String(), row.Name) {
			continue
		}
		var r struct {
			Verdict, Format, Consistency, Engine, Why string
			Certified                                 bool
		}
		require.NoError(t, json.Unmarshal(out.Bytes(), &r), row.Name)
		if !assert.Equal(t, strings.Fields(row.Verdict)[0], r.Verdict, "%s: %s", row.Name, r.Why) {
			continue
		}
		require.Equal(t, row.Format, r.Format, row.Name)
		require.Equal(t, map[string]int{"valid": exitHolds, "invalid": exitViolated}[r.Verdict], code, row.Name)
		if r.Consistency != "" {
			require.True(t, r.Certified, "%s: %s", row.Name, r.Why)
		}
		key := row.Format + "\t" + row.Model + "\t" + r.Engine
		if tallies[key] == nil {
			tallies[key] = &tally{}
			order = append(order, key)
		}
		tallies[key].files++
		if r.Verdict == "valid" {
			tallies[key].valid++
		} else {
			tallies[key].invalid++
		}
		if r.Certified {
			tallies[key].certified++
		}
	}
	var table bytes.Buffer
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "format\tmodel\tengine\tfiles\tvalid\tinvalid\tcertified")
	checked := 0
	for _, key := range order {
		n := tallies[key]
		checked += n.files
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\n", key, n.files, n.valid, n.invalid, n.certified)
	}
	require.NoError(t, w.Flush())
	require.Equal(t, 335, checked)
	t.Logf("%d histories have the verdict of the index, none is undecided\n%s", checked, table.String())
}

// transactionVerdict is the report of the command line on a history of
// transactions.
type transactionVerdict struct {
	Verdict, Format, Why string
	Certified            bool
	Anomalies            []struct{ Anomaly string }
}

func (r indexRow) check(t *testing.T, consistency string) transactionVerdict {
	t.Helper()
	var out, errs bytes.Buffer
	args := []string{"history", "check", "--json", "--page", "none", "--model", r.Model, "--consistency", consistency, r.Path}
	code := run(args, nil, &out, &errs)
	require.Empty(t, errs.String(), r.Name)
	var v transactionVerdict
	require.NoError(t, json.Unmarshal(out.Bytes(), &v), r.Name)
	require.Contains(t, []string{"valid", "invalid"}, v.Verdict, "%s, %s: %s", r.Name, consistency, v.Why)
	require.Equal(t, map[string]int{"valid": exitHolds, "invalid": exitViolated}[v.Verdict], code, r.Name)
	require.Equal(t, r.Format, v.Format, r.Name)
	require.True(t, v.Certified, "%s, %s: %s", r.Name, consistency, v.Why)
	return v
}

// anomalies returns the anomalies that the row's verdict names, and those that
// it says are absent.
func (r indexRow) anomalies() (there, missing []string) {
	for _, name := range []string{"G0", "G1a", "G1b", "G1c", "G-single", "G-nonadjacent", "G2-item"} {
		switch {
		case strings.Contains(r.Verdict, "no "+name):
			missing = append(missing, name)
		case strings.Contains(r.Verdict, name):
			there = append(there, name)
		}
	}
	return there, missing
}

// TestIndexTransactions checks every recorded history of transactions with the
// command line. It compares the verdicts for each level that the row mentions,
// and the anomalies that it names.
func TestIndexTransactions(t *testing.T) {
	checked, verdicts := 0, 0
	for _, file := range histories.Files(t, "") {
		row := indexRow(file)
		switch row.Model {
		case "transactions":
			levels := []string{"none", "read-committed", "read-atomic", "causal"}
			strongest := slices.Index(levels, row.Verdict)
			require.GreaterOrEqual(t, strongest, 0, row.Name)
			for i, level := range levels[1:] {
				want := map[bool]string{true: "valid", false: "invalid"}[i < strongest]
				require.Equal(t, want, row.check(t, level).Verdict, "%s: %s", row.Name, level)
				verdicts++
			}
		case "list-append":
			v := row.check(t, cmp.Or(row.Notes, "strict-serializable"))
			require.Equal(t, strings.Fields(row.Verdict)[0], v.Verdict, row.Name)
			var found []string
			for _, a := range v.Anomalies {
				found = append(found, a.Anomaly)
			}
			there, missing := row.anomalies()
			require.Subset(t, found, there, row.Name)
			for _, name := range missing {
				require.NotContains(t, found, name, row.Name)
			}
			verdicts++
		default:
			continue
		}
		checked++
	}
	t.Logf("%d verdicts on %d histories of transactions are those of the index, all certified", verdicts, checked)
	require.Equal(t, 27, checked)
	require.Equal(t, 71, verdicts)
}
