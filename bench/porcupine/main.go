// Command porcupine checks the same histories with the same porcupine.Model in
// Porcupine and in Tenet, and prints the times as a Markdown table. It fails if
// the verdicts differ.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
)

var (
	only    = flag.String("only", "", "run only the rows whose name contains this text")
	rounds  = flag.Int("rounds", 5, "measurements of each cell, of which the median counts")
	window  = flag.Duration("window", 30*time.Millisecond, "shortest duration of a measurement")
	slow    = flag.Bool("slow", false, "add the histories of 10 clients without partitions, which take minutes")
	timeout = flag.Duration("timeout", 0, "timeout to pass to both checkers; 0 means none")
	limit   = flag.Duration("limit", 2*time.Second, "time after which Porcupine counts as undecided")
)

func main() {
	flag.Parse()
	if *rounds < 1 {
		log.Fatalf("-rounds %d: expected 1 or more", *rounds)
	}
	rows, err := allRows()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("| history | `Hash` | Porcupine | Tenet, `NoExplanation` | ratio | Tenet, default options | ratio |")
	fmt.Println("|---|---|--:|--:|--:|--:|--:|")
	for _, r := range rows {
		if strings.Contains(r.name, *only) {
			r.print("yes")
			r.model.Hash = nil
			r.print("no")
		}
	}
}

// row is a model with histories that all have the same verdict.
type row struct {
	name      string
	model     porcupine.Model
	valid     bool
	histories []sample
}

// sample is a history, as operations or as events.
type sample struct {
	ops    []porcupine.Operation
	events []porcupine.Event
}

func (r *row) print(hash string) {
	checkers := []func(sample) bool{
		func(s sample) bool { return r.porcupine(s, *timeout) == porcupine.Ok },
		func(s sample) bool { return r.tenet(s, linearizability.Options{NoExplanation: true}) },
		func(s sample) bool { return r.tenet(s, linearizability.Options{}) },
	}
	if r.porcupine(r.histories[0], *limit) == porcupine.Unknown {
		t := r.medians(checkers[1:])
		fmt.Printf("| %s | %s | over %v | %s | | %s | |\n", r.name, hash, *limit, duration(t[0]), duration(t[1]))
		return
	}
	t := r.medians(checkers)
	fmt.Printf("| %s | %s | %s | %s | %.2f | %s | %.2f |\n", r.name, hash, duration(t[0]), duration(t[1]), t[1]/t[0], duration(t[2]), t[2]/t[0])
}

func (r *row) porcupine(s sample, timeout time.Duration) porcupine.CheckResult {
	if s.events != nil {
		return porcupine.CheckEventsTimeout(r.model, s.events, timeout)
	}
	return porcupine.CheckOperationsTimeout(r.model, s.ops, timeout)
}

func (r *row) tenet(s sample, o linearizability.Options) bool {
	o.Timeout = *timeout
	var v *linearizability.Verdict
	var err error
	if s.events != nil {
		v, err = linearizability.CheckPorcupineEvents(context.Background(), r.model, s.events, o)
	} else {
		v, err = linearizability.CheckPorcupine(context.Background(), r.model, s.ops, o)
	}
	if err != nil {
		log.Fatalf("%s: %v", r.name, err)
	}
	if v.Outcome == engine.Undecided {
		log.Fatalf("%s: %s", r.name, v.Why)
	}
	return v.Outcome == engine.Valid
}

// medians returns the seconds that each checker takes for all histories. The
// checkers take turns, so that a change of load affects all of them.
func (r *row) medians(checkers []func(sample) bool) []float64 {
	times := make([][]float64, len(checkers))
	for range *rounds {
		for i, check := range checkers {
			times[i] = append(times[i], r.measure(check))
		}
	}
	var medians []float64
	for _, t := range times {
		slices.Sort(t)
		medians = append(medians, t[len(t)/2])
	}
	return medians
}

func (r *row) measure(check func(sample) bool) float64 {
	runtime.GC()
	for start, n := time.Now(), 1.0; ; n++ {
		for _, s := range r.histories {
			if check(s) != r.valid {
				log.Fatalf("%s: wrong verdict", r.name)
			}
		}
		if elapsed := time.Since(start); elapsed >= *window {
			return elapsed.Seconds() / n
		}
	}
}

func duration(seconds float64) string {
	if seconds < 1e-3 {
		return fmt.Sprintf("%.1f µs", seconds*1e6)
	}
	return fmt.Sprintf("%.1f ms", seconds*1e3)
}
