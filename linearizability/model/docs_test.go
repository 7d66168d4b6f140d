package model_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability/model"
)

// The reference has exactly the words of each model.
func TestReferenceListsTheWords(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/history-models.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(text), "### Words")
	section, _, _ = strings.Cut(section, "\n#")
	listed := map[string][]string{}
	var models []string
	for line := range strings.Lines(section) {
		cells := strings.Split(strings.ReplaceAll(line, ",", ""), "|")
		if len(cells) < 4 || !strings.Contains(line, "`") {
			continue
		}
		if names := strings.Fields(strings.ReplaceAll(cells[1], "`", "")); len(names) > 0 {
			models = names
		}
		for _, name := range models {
			listed[name] = append(listed[name], fmt.Sprint(strings.Fields(strings.ReplaceAll(cells[2]+cells[3], "`", ""))))
		}
	}
	for _, about := range model.Catalog() {
		// Their operations have a structure, which the help describes.
		if slices.Contains([]string{"multi-register", "etcd"}, about.Name) {
			continue
		}
		var want []string
		for _, line := range about.Operations {
			want = append(want, fmt.Sprint(namesIn(line)))
		}
		require.ElementsMatch(t, want, listed[about.Name], about.Name)
	}
}
