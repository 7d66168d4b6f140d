package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/config"
)

// maxNearby is the number of models that an error lists.
const maxNearby = 80

// nearbyModels returns lines to add to the error about a module without a
// configuration. They list the models in its directory. The result is empty if
// the file is or contains a configuration, or if there are no models.
func nearbyModels(file string) string {
	content, err := os.ReadFile(file)
	if err != nil {
		return "" // the check reports this
	}
	if _, err := config.Text(file, content); err == nil {
		return ""
	}
	dir := filepath.Dir(file)
	entries, _ := os.ReadDir(dir) // the list is only a hint
	var defaults, others []string
	for _, entry := range entries {
		name, isConfig := strings.CutSuffix(entry.Name(), ".cfg")
		switch {
		case !isConfig || !isFile(filepath.Join(dir, name+".tla")):
		case strings.HasPrefix(name, "MC") || strings.HasSuffix(name, "Proof"):
			others = append(others, name)
		default:
			defaults = append(defaults, name)
		}
	}
	names := slices.Concat(defaults, others)
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("\nThese modules in %s have a model:\n%s\nTo check one: tenet spec check %s",
		dir, listNames(names), filepath.Join(dir, likeliest(file, names)+".tla"))
}

// likeliest returns the model that a user who has named a module probably wants.
func likeliest(file string, names []string) string {
	module := strings.TrimSuffix(filepath.Base(file), ".tla")
	directory := filepath.Base(filepath.Dir(file))
	for _, fits := range []func(name string) bool{
		func(name string) bool { return name == "MC"+module },
		func(name string) bool { return strings.HasPrefix(module, name) }, // Raft for RaftState
		func(name string) bool { return strings.EqualFold(name, directory) },
	} {
		if i := slices.IndexFunc(names, fits); i >= 0 {
			return names[i]
		}
	}
	return names[0]
}

// listNames returns the first maxNearby names in indented lines.
func listNames(names []string) string {
	text := strings.Join(names[:min(len(names), maxNearby)], ", ")
	if len(names) > maxNearby {
		text += fmt.Sprintf(", and %d more", len(names)-maxNearby)
	}
	return wrap(text, "  ", "  ")
}
