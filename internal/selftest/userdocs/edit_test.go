//go:build extended

package userdocs

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// sources are the texts of files, by their paths from the root of the repository.
type sources map[string]string

// An edit is a deliberate change of the release's files.
type edit struct {
	files    string // the start of their paths; "" selects all
	old, new string // each old is replaced
	drop     bool   // the files are left out instead, because no step can upgrade them
}

// edited returns a copy of s after the edits.
func (s sources) edited(edits []edit) sources {
	result := maps.Clone(s)
	for _, e := range edits {
		for file, text := range result {
			switch {
			case !strings.HasPrefix(file, e.files):
			case e.drop:
				delete(result, file)
			default:
				result[file] = strings.ReplaceAll(text, e.old, e.new)
			}
		}
	}
	return result
}

// checkEdited returns the faults that check finds in each subject after the edits,
// and a fault for each edit that no subject needs.
func checkEdited(subjects []sources, edits []edit, check func(sources) []string) (faults []string) {
	needed := make([]bool, len(edits))
	for _, subject := range subjects {
		upgraded := subject.edited(edits)
		faults = append(faults, check(upgraded)...)
		for i := range edits {
			without := subject.edited(slices.Delete(slices.Clone(edits), i, i+1))
			if !needed[i] && !maps.Equal(without, upgraded) {
				needed[i] = len(check(without)) > 0
			}
		}
	}
	for i, e := range edits {
		if !needed[i] {
			faults = append(faults, fmt.Sprintf("nothing needs the edit %+v: delete it from breaks_test.go", e))
		}
	}
	return faults
}

// report fails the test if there are faults.
func report(t *testing.T, faults []string) {
	t.Helper()
	if len(faults) > 0 {
		t.Errorf("the checkout breaks the user docs of release %s:\n%s\n"+
			"Restore what they show. If users gain from the break, add it to breaks_test.go, and its upgrade step to CHANGELOG.md.",
			release, strings.Join(faults, "\n"))
	}
}

func TestOnlyNeededEditsPass(t *testing.T) {
	subjects := []sources{{"a/main.go": "removed kept"}, {"b/main.go": "kept"}}
	findRemoved := func(s sources) (faults []string) {
		for file, text := range s {
			if strings.Contains(text, "removed") {
				faults = append(faults, file)
			}
		}
		return faults
	}
	upgrade := edit{old: "removed", new: "added"}
	require.Equal(t, []string{"a/main.go"}, checkEdited(subjects, nil, findRemoved))
	require.Empty(t, checkEdited(subjects, []edit{upgrade}, findRemoved))
	require.Empty(t, checkEdited(subjects, []edit{{files: "a/", drop: true}}, findRemoved))
	for _, stale := range []edit{{old: "absent", new: "x"}, {old: "kept", new: "x"}, {files: "b/", drop: true}} {
		faults := checkEdited(subjects, []edit{upgrade, stale}, findRemoved)
		require.Len(t, faults, 1, stale)
		require.Contains(t, faults[0], "nothing needs the edit")
	}
}
