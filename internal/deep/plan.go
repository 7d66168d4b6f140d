package main

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Times are in seconds on 2 cores.
const (
	// sliceTime bounds a slice. A longer check is in no slice.
	sliceTime = 450
	// changedTime bounds the checks that a change adds to a CI run.
	changedTime = 120
	// unknownTime is assumed of a check that has not been timed.
	unknownTime = 30
)

// timesFile has a line for each check: its name and its time.
const timesFile = "internal/deep/times.txt"

// times says how long the checks take in their short form.
type times map[string]int

func parseTimes(text string) (times, error) {
	t := times{}
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, number, _ := strings.Cut(line, " ")
		seconds, err := strconv.Atoi(number)
		if err != nil || seconds < 1 {
			return nil, fmt.Errorf("%s:%d: %q is not a name and a positive number of seconds", timesFile, i+1, line)
		}
		t[name] = seconds
	}
	return t, nil
}

// format returns the file with the times of these checks.
func (t times) format(checks []check) string {
	var b strings.Builder
	b.WriteString("# Approximate seconds on 2 cores, by which the deep tier is cut into slices.\n# Update: go run ./internal/deep -only REGEXP -record\n")
	for i := range checks {
		if seconds, known := t[checks[i].name]; known {
			fmt.Fprintln(&b, checks[i].name, seconds)
		}
	}
	return b.String()
}

func (t times) of(c *check) int { return cmp.Or(t[c.name], unknownTime) }

// sliced reports whether CI can run the check: it fits a slice, and needs no
// data from outside.
func (t times) sliced(c *check) bool {
	return t.of(c) <= sliceTime && !slices.ContainsFunc(c.needs, isVariable)
}

func isVariable(need string) bool { return strings.HasPrefix(need, "$") }

// slices cuts the list into runs of adjacent checks of at most sliceTime.
func (t times) slices(checks []check) (all [][]check) {
	sum := 0
	for i := range checks {
		c := &checks[i]
		if !t.sliced(c) {
			continue
		}
		if sum += t.of(c); sum > sliceTime || all == nil {
			all, sum = append(all, nil), t.of(c)
		}
		all[len(all)-1] = append(all[len(all)-1], *c)
	}
	return all
}

// changed returns the checks that watch one of the files: the shortest ones, up
// to changedTime, and the others.
func (t times) changed(checks []check, files []string) (due, left []check) {
	left = slices.DeleteFunc(slices.Clone(checks), func(c check) bool {
		return !t.sliced(&c) || !slices.ContainsFunc(files, c.watched)
	})
	slices.SortStableFunc(left, func(a, b check) int { return t.of(&a) - t.of(&b) })
	n, sum := 0, 0
	for ; n < len(left) && sum+t.of(&left[n]) <= changedTime; n++ {
		sum += t.of(&left[n])
	}
	return left[:n], left[n:]
}

// watched reports whether a change of the file concerns the check.
func (c *check) watched(file string) bool {
	dir, _, _ := strings.Cut(path.Dir(file), "/testdata")
	return slices.ContainsFunc(c.watches, func(watch string) bool {
		top, below := strings.CutSuffix(watch, "/...")
		return dir == top || below && strings.HasPrefix(dir, top+"/")
	})
}

// shard returns every nth check, from the kth on. k counts from 0.
func shard(checks []check, k, n int) (some []check) {
	for i := k; i < len(checks); i += n {
		some = append(some, checks[i])
	}
	return some
}
