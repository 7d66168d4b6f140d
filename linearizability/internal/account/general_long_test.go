//go:build extended

package account_test

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
)

// variant is a sample, perhaps with one impossible result.
type variant struct {
	name  string
	calls []call
	want  engine.Outcome
}

func variants(calls []call) []variant {
	all := []variant{{"unchanged", calls, engine.Valid}}
	for i, c := range calls {
		for _, result := range c.impossible {
			changed := slices.Clone(calls)
			changed[i].output = result
			all = append(all, variant{fmt.Sprintf("%s %s -> %s", c.f, c.input, result), changed, engine.Invalid})
		}
	}
	return all
}

// TestEveryModelFormatAndSpelling requires that no way to write a history gives
// the wrong verdict, and that each gives the right one once its questions are answered.
func TestEveryModelFormatAndSpelling(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(2000)) // each file allocates the buffers of a large one
	files, n := map[string]int{}, 0
	for _, check := range checks() {
		all := variants(parseSample(t, samples[check]))
		require.Greater(t, len(all), 1, "%s needs a sample with an impossible result", check)
		for _, f := range format.Formats() {
			require.Contains(t, layouts, f, "the format needs a layout")
			seen := map[string]bool{"": true}
			for _, s := range spellings {
				if n++; s.name != "plain" && files[s.name] > 0 && !sample.Has(n/len(spellings)+n) {
					continue
				}
				for _, v := range all {
					if file := layouts[f](check, v.calls, s); !seen[file] {
						seen[file] = true
						files[string(f)]++
						files[s.name]++
						files["all"]++
						verify(t, check, f, s, v, file)
					}
				}
			}
		}
	}
	require.Len(t, files, len(format.Formats())+len(spellings)+1, "a format or spelling was never used")
	t.Logf("%d checks, %d files", len(checks()), files["all"])
}

// hasOwnField reports whether the spelling has a field whose name is not a usual one.
func (s spelling) hasOwnField() bool {
	return slices.Contains([]string{"field swapped", "field exists", "field status_code"}, s.name)
}

// usual answers the questions that any spelling of the samples may raise.
const usual = "results=outcome,add-results=new,initial=default"

func verify(t *testing.T, check string, f format.Format, s spelling, v variant, file string) {
	where := fmt.Sprintf("%s | %s | %s | %s", check, s.name, v.name, f)
	decided := true
	for _, a := range decideFile(t, check, f, file, "") {
		if a.outcome == engine.Undecided {
			decided = false
		} else if a.outcome != v.want {
			t.Errorf("%s: wrong verdict %s %s\n%s", where, a.outcome, a.why, file)
		}
	}
	if decided {
		return
	}
	readings := strings.Trim(s.readings+","+usual, ",")
	if s.name == "1 and 0" && check != "counter" { // in the other samples, an addition returns true or false
		readings = strings.Replace(readings, "add-results=new", "add-results=ignored", 1)
	}
	for _, a := range decideFile(t, check, f, file, readings) {
		if s.hasOwnField() && strings.Contains(a.why, "has no role") {
			continue // only a mapping can give it one
		}
		if a.outcome != v.want {
			t.Errorf("%s: %s with %s: %s\n%s", where, a.outcome, readings, a.why, file)
		}
	}
}
