package evidence_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
)

func TestShortenStaysAboveTheDefault(t *testing.T) {
	for _, c := range []struct {
		options evidence.Options
		want    int
	}{
		{evidence.Options{}, 10},
		{evidence.Options{Shorten: 4}, 10},
		{evidence.Options{Deep: true}, 1000},
		{evidence.Options{Deep: true, Shorten: 4}, 250},
		{evidence.Options{Deep: true, Shorten: 5000}, 10},
	} {
		require.Equal(t, c.want, c.options.Count(evidence.Amount{Default: 10, Deep: 1000}))
		require.Equal(t, time.Duration(c.want)*time.Second, c.options.Duration(10*time.Second, 1000*time.Second))
	}
}

// threeModels has two default models and a deep one.
func threeModels() *evidence.Protocol {
	p := textbook(false)
	p.Name, p.Schedules = "toy", evidence.Amount{Default: 7, Deep: 70}
	p.Models = []evidence.Model{p.Models[0], p.Models[0], p.Models[0]}
	p.Models[1].Name, p.Models[1].Deep, p.Models[2].Name = "Large", true, "N"
	p.Processes = func(context.Context, evidence.Options) evidence.Rung { return evidence.Rung{Outcome: evidence.Holds} }
	return p
}

func TestOnlyRunsWhatChecksLists(t *testing.T) {
	p := threeModels()
	require.Equal(t, []string{"toy/M", "toy/N", "toy/schedules", "toy/simulation", "toy/processes"}, p.Checks(evidence.Options{}))
	for check, want := range map[string]string{
		"toy/Large":      "code Large",
		"toy/N":          "code N",
		"toy/schedules":  "code M, code N, schedules",
		"toy/simulation": "simulation",
		"toy/processes":  "real processes",
	} {
		o := evidence.Options{Deep: true, Shorten: 100, Only: func(name string) bool { return name == check }}
		require.Equal(t, []string{check}, p.Checks(o))
		l := p.Climb(t.Context(), o)
		var ran []string
		for _, r := range l.Rungs {
			ran = append(ran, strings.TrimSpace(r.Name+" "+r.Model))
		}
		require.Equal(t, want, strings.Join(ran, ", "))
		require.Equal(t, "the selected checks hold", l.Headline())
	}
}

func TestAllSchedulesAreRun(t *testing.T) {
	l := threeModels().Climb(t.Context(), evidence.Options{Deep: true, Shorten: 2, Only: func(name string) bool { return name == "toy/schedules" }})
	require.Contains(t, l.Rungs[len(l.Rungs)-1].Result, "35 random schedules of 2 models")
}

func TestModelsOnRequest(t *testing.T) {
	p := threeModels()
	p.OnRequest, p.Simulated.Runs = []string{"N"}, nil
	for _, c := range []struct {
		options   evidence.Options
		listed    bool
		schedules string
	}{
		{evidence.Options{}, false, "7 random schedules of M,"},
		{evidence.Options{Only: func(string) bool { return true }}, true, "7 random schedules of 2 models"},
		{evidence.Options{Deep: true, Shorten: 10}, true, "7 random schedules of 2 models"},
	} {
		require.Equal(t, c.listed, slices.Contains(p.Checks(c.options), "toy/N"))
		rungs := p.Climb(t.Context(), c.options).Rungs
		require.Equal(t, c.listed, slices.ContainsFunc(rungs, func(r evidence.Rung) bool { return r.Model == "N" }))
		at := slices.IndexFunc(rungs, func(r evidence.Rung) bool { return r.Name == "schedules" })
		require.Contains(t, rungs[at].Result, c.schedules)
	}
}
