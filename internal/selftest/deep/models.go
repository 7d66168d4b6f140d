package main

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/check/protocols/models"
)

// TLC and the Go engine are compared through the counts in the READMEs of spec:
// each must find no violation, and exactly those counts. So a change to the Go
// engine does not run TLC again.

// tlcModels checks each model with TLC.
func (c *catalog) tlcModels(listed []models.Model) (all []check) {
	for _, m := range listed {
		command := "tenet spec check --temporal --engine tlc spec/" + m.Name + ".cfg"
		if m.Generated <= 60_000 { // Java's optimizing compiler would cost more time than it saves
			command = "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 " + command + " --workers 1"
		}
		all = append(all, check{
			name: "tlc/" + m.Name, command: command, needs: []string{needsTLC},
			expect: `(?m)^` + tlcCounts(m) + `, 0 states left on queue`, interpret: tlcVerdict,
			inputs: modelInputs(m), cutoff: time.Hour / time.Duration(c.shorten(10)), once: true,
		})
	}
	return all
}

func modelInputs(m models.Model) []input {
	return []input{files("spec/" + m.Name + ".cfg"), tlaModule("spec/" + m.Name + ".tla")}
}

// tlcCounts is how TLC reports the states of a model.
func tlcCounts(m models.Model) string {
	return fmt.Sprintf("%d states generated, %d distinct states found", m.Generated, m.Distinct)
}

var (
	// tlcProgress matches TLC's counts, both during the search and at its end.
	tlcProgress = regexp.MustCompile(`([\d,]+ states generated)(?: \(.*?\))?(, [\d,]+ distinct states found)`)
	tlcError    = regexp.MustCompile(`(?m)^Error:|is violated|were violated|Deadlock reached`)
)

// tlcVerdict notes TLC's last counts. A search that is cut off is partial if it
// had started and has reported no error.
func tlcVerdict(c *check, output []byte, err error) (outcome, string) {
	var counts string
	for _, found := range tlcProgress.FindAllSubmatch(output, -1) {
		counts = string(found[1]) + string(found[2])
	}
	if errors.Is(err, errTimeout) && counts != "" && !tlcError.Match(output) {
		return partial, "at least " + counts
	}
	verdict, why := plainVerdict(c, output, err)
	return verdict, strings.TrimSpace(why + " " + counts)
}

// engineModels checks each model with the Go engine.
func engineModels(listed []models.Model) (all []check) {
	engine := []input{code("tla"), files("spec/spec.go"), files("spec/check_test.go")}
	batches := map[string]*batch{}
	for _, m := range listed {
		dir := path.Dir(m.Name)
		if batches[dir] == nil {
			batches[dir] = subtests("TestModelsHold/"+dir, fullGoTest+"./spec -deep")
		}
		one := batches[dir].check("engine/"+m.Name, path.Base(m.Name), slices.Concat(engine, modelInputs(m))...)
		one.parameters = fmt.Sprint(m)
		all = append(all, one)
	}
	return all
}
