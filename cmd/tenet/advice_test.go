//go:build extended

package main

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/tlc"
)

// internal/selftest/docs checks that each flag in a message exists. But a command
// can refuse one of its flags in some of its modes. So the tests in this file run
// each mode on inputs that get advice, and repeat it with each advised flag.

var (
	// advisedFlag matches a flag, the command line that it ends, if any, and the next word.
	advisedFlag = regexp.MustCompile(`(?:tenet((?: [a-z]+)+) )?--([a-z][a-z-]+)(?: ([^\s,;:)]+))?`)
	flagRefusal = regexp.MustCompile(`unknown flag|not work with|not apply to|needs --|has no effect|none of the others`)
)

// refusedAdvice runs a mode on an input. It returns the number of flags that the
// output advises, and the refusals of those.
func refusedAdvice(t *testing.T, mode, input string) (advised int, refusals []string) {
	args := strings.Fields(mode + " " + input)
	_, out, errs := tenet(t, "", args...)
	var previous, previousCommand string
	for _, advice := range advisedFlag.FindAllStringSubmatch(out+errs, -1) {
		other, name, next := advice[1], advice[2], advice[3]
		// A flag that directly follows another one belongs to the same command line.
		if other == "" && previous != "" && strings.Contains(out+errs, previous+" "+advice[0]) {
			other = previousCommand
		}
		previous, previousCommand = advice[0], other
		again := args
		if other != "" {
			again = strings.Fields(other + " " + input)
		}
		if slices.Contains(again, "--"+name) {
			continue // the message is about that flag
		}
		advised++
		command, _, err := newRoot().Find(again)
		require.NoError(t, err)
		again = append(slices.Clip(again), "--"+name)
		if flag := command.Flag(name); flag != nil && flag.Value.Type() != "bool" {
			again = append(again, next) // a placeholder may be a bad value, which is no refusal of the flag
		}
		_, _, errs := tenet(t, "", again...)
		for line := range strings.Lines(errs) {
			if flagRefusal.MatchString(line) && strings.Contains(line, "--"+name) {
				refusals = append(refusals, strings.Join(again, " ")+": "+line)
			}
		}
	}
	return advised, refusals
}

// followAdvice checks each mode with each input. Some mode must give advice for
// each, or the input tests nothing.
func followAdvice(t *testing.T, files map[string]string, modes, inputs []string) {
	enterDirectoryWith(t, files)
	for _, input := range inputs {
		total := 0
		for _, mode := range modes {
			advised, refusals := refusedAdvice(t, mode, input)
			assert.Empty(t, refusals)
			total += advised
		}
		assert.Positive(t, total, "no advice for %s", input)
	}
}

func enterDirectoryWith(t *testing.T, files map[string]string) {
	t.Setenv("TMPDIR", t.TempDir())
	t.Chdir(t.TempDir())
	for name, text := range files {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
}

var spinFiles = map[string]string{
	"Spin.tla": `---- MODULE Spin ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 3
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Done == <>(x = 5)
====`,
	"Spin.cfg":  "SPECIFICATION Spec PROPERTY Done",
	"Other.cfg": "SPECIFICATION Spec",
	"Bare.tla":  "---- MODULE Bare ----\n====",
	"trace.txt": "",
}

func TestSpecAcceptsItsAdvice(t *testing.T) {
	modes := []string{
		"spec check", "spec check --simulate 3", "spec check -simulate num=3 -depth 2", "spec check --no-deadlock --workers 1",
		"spec eval 1 --cfg", "spec prove", "spec trace trace.txt --spec",
	}
	followAdvice(t, spinFiles, modes, []string{"Spin.cfg", "Other.cfg", "Bare.tla"})
}

func TestBothEnginesAcceptTheirAdvice(t *testing.T) {
	sample.Deep(t)
	if _, err := tlc.Find(t.Context()); err != nil {
		t.Skipf("the second engine needs Java 11 or later, and Maven or $%s: %v", tlc.JarVariable, err)
	}
	followAdvice(t, spinFiles, []string{"spec check --engine both"}, []string{"Spin.cfg"})
}

func TestSimulationChecksLiveness(t *testing.T) {
	enterDirectoryWith(t, spinFiles)
	for _, model := range []string{"Spin.tla", "Spin.cfg"} {
		code, out, errs := tenet(t, "", "spec", "check", "-simulate", "num=10", model)
		require.Equal(t, 13, code, "TLC's exit code for a temporal property: %s", out+errs)
		require.Contains(t, out, "Error: Temporal property Done was violated.")
		require.Contains(t, out, "Error: Temporal properties were violated.")
		require.Contains(t, out, "Back to state 1")
	}
}

func TestHistoryAcceptsItsAdvice(t *testing.T) {
	const header = "client,op,value,start,end\n"
	files := map[string]string{
		"untimed.txt": "w(1,1,0,0)\nr(1,1,1,1)\n",
		"untimed.csv": "client,op,value\n1,write,1\n2,read,1\n",
		"status.csv":  "client,op,value,result,start,end\n1,write,1,timeout,1,2\n2,read,,1,3,4\n",
		"marks.csv":   header + "1,write,1,\"1,200\",\"1,300\"\n",
		"dates.csv":   header + "1,write,1,20240101,20240102\n",
		"columns.csv": "client,what,value,start,end\n1,write,1,1,2\n",
		"initial.csv": header + "1,read,7,1,2\n1,write,1,3,4\n",
		"keys.edn": `{:type :invoke :f :write :value [:a 1] :process 0}
{:type :ok :f :write :value [:a 1] :process 0}
{:type :invoke :f :read :value [:a nil] :process 0}
{:type :ok :f :read :value [:a 2] :process 0}`,
	}
	modes := []string{
		"history check", "history check --model register", "history check --model register --consistency sequential",
		"history check --model register --consistency causal", "history check --model register --follow --idle 1ms",
		"history check --model counter", "history shrink --model register", "history visualize --model register",
		"history convert --to jepsen-json",
	}
	followAdvice(t, files, modes, slices.Sorted(maps.Keys(files)))
}
