package host

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
)

// The metadata files of a data directory are JSON, followed by a line with a
// checksum. Each has a copy, which replaces it if it is corrupt or missing.
// Release 20c9781 wrote neither checksum nor copy: its files get both at the
// next start. Package datadir must know the name of every file of the host.
var metadataFiles = []string{identityFile, peersFile, addressesFile, settingsFile, catalogFile, historyFile}

// ErrMetadata means that a metadata file of the data directory, such as
// IDENTITY, is corrupt and has no intact copy.
var ErrMetadata = metafile.ErrCorrupt

// readMetadata is metafile.Read, with a remedy in its error.
func readMetadata(folder disk.Folder, name string) ([]byte, error) {
	text, err := metafile.Read(folder, name)
	return text, withRemedy(name, err)
}

// readJSON is metafile.ReadJSON, with a remedy in its error.
func readJSON(folder disk.Folder, name string, v any) error {
	return withRemedy(name, metafile.ReadJSON(folder, name, v))
}

func withRemedy(name string, err error) error {
	if !errors.Is(err, ErrMetadata) {
		return err
	}
	remedy := "delete both files, and the node will learn their content again"
	if name == identityFile || name == catalogFile {
		remedy = "replace the node by one with a new node ID, " +
			`or, if the members are fixed, see "Other services" in docs/operate/failures.md`
	}
	return fmt.Errorf("host: %w: %s", err, remedy)
}

func healMetadata(folder disk.Folder, logger *slog.Logger) {
	metafile.Heal(folder, metadataFiles, logger)
}
