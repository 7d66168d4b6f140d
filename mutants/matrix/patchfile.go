package matrix

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// ReadPatches reads the files *.patch of a folder, whose path is from the module's
// root, with slashes, and returns them by their names.
//
// Such a file says what is wrong, then has a change of one place that git apply
// takes:
//
//	votes are granted before they are durable
//
//	Scenario: R04
//	Mistake: the vote is on its way to the disk, which is as good as there
//	Caught-By: raft/rafttest TestRungs
//
//	--- a/raft/election.go
//	+++ b/raft/election.go
//	@@ -120,3 +120,3 @@
//	 	granted := n.grants(m)
//	-	n.respond(from, VoteResponse{granted}, out)
//	+	n.send(from, VoteResponse{granted}, out)
//	 }
//
// The place is found by its text: line numbers do not matter. Patches of
// specifications also say which Property of which Model must fail. Caught-By is
// an optional [Hint]: a directory, a test, and the seed if the test is a search.
func ReadPatches(root, folder string) ([]Patch, error) {
	files, err := filepath.Glob(filepath.Join(root, filepath.FromSlash(folder), "*.patch"))
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("there are no patches in %s", folder)
	}
	slices.Sort(files)
	var patches []Patch
	var wrong []error
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		p, err := parsePatch(string(text))
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s: %w", path.Join(folder, filepath.Base(file)), err))
		}
		patches = append(patches, p)
	}
	return patches, errors.Join(wrong...)
}

func parsePatch(text string) (Patch, error) {
	head, change, found := strings.Cut(text, "\n--- a/")
	if !found {
		return Patch{}, errors.New("there is no change: expected a line that begins with \"--- a/\"")
	}
	var p Patch
	for i, line := range strings.Split(head, "\n") {
		if i == 0 {
			p.Name = line
			continue
		}
		if line == "" {
			continue
		}
		key, value, _ := strings.Cut(line, ": ")
		if key == "Caught-By" {
			hint, err := parseHint(value)
			if err != nil {
				return p, fmt.Errorf("line %d: %w", i+1, err)
			}
			p.Hint = hint
			continue
		}
		field := map[string]*string{"Scenario": &p.Scenario, "Mistake": &p.Mistake, "Model": &p.Model, "Property": &p.Property}[key]
		if field == nil {
			return p, fmt.Errorf("line %d: %q is not known: expected Scenario, Mistake, Model, Property or Caught-By", i+1, key)
		}
		*field = value
	}
	p.File, change, _ = strings.Cut(change, "\n")
	hunks := strings.Split(change, "\n@@ ")
	if len(hunks) != 2 {
		return p, fmt.Errorf("there are %d changes: expected one place", len(hunks)-1)
	}
	_, hunk, _ := strings.Cut(hunks[1], "\n")
	var before, after strings.Builder
	for line := range strings.Lines(hunk) {
		text := line[1:]
		switch line[0] {
		case ' ':
			before.WriteString(text)
			after.WriteString(text)
		case '-':
			before.WriteString(text)
		case '+':
			after.WriteString(text)
		default:
			return p, fmt.Errorf("the change has a line %q: expected one that begins with a blank, - or +", strings.TrimSpace(line))
		}
	}
	p.Before, p.After = before.String(), after.String()
	return p, nil
}
