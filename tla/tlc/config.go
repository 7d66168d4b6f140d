package tlc

import (
	"os"
	"strings"

	"github.com/tenet-go/tenet/tla/config"
)

// Properties returns the names of the invariants and properties in a
// configuration file, in their order.
func Properties(file string) ([]string, error) {
	content, err := os.ReadFile(file)
	if err == nil {
		content, err = config.Text(file, content)
	}
	if err != nil {
		return nil, err
	}
	var names []string
	listing := false
	for line := range strings.Lines(string(content)) {
		line, _, _ = strings.Cut(line, `\*`)
		for _, word := range strings.Fields(line) {
			switch word {
			case "INVARIANT", "INVARIANTS", "PROPERTY", "PROPERTIES":
				listing = true
			case "CONSTANT", "CONSTANTS", "SPECIFICATION", "INIT", "NEXT", "SYMMETRY", "VIEW", "CONSTRAINT", "CONSTRAINTS",
				"ACTION_CONSTRAINT", "ACTION_CONSTRAINTS", "CHECK_DEADLOCK", "ALIAS", "POSTCONDITION":
				listing = false
			default:
				if listing {
					names = append(names, word)
				}
			}
		}
	}
	return names, nil
}
