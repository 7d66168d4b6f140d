package blob

import (
	"strings"

	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

const noteSuffix = ".note"

// SetNote makes Commit store up to 1 MiB beside the blob. The note is local: it
// does not affect the handle, is not sent to other nodes, and is removed with the
// blob.
func (w *Writer) SetNote(note []byte) { w.note = string(note) }

// writeNote writes the note, if there is one. The caller syncs the directory.
func (w *Writer) writeNote(b machine.Blob) error {
	if w.note == "" {
		return nil
	}
	return metafile.WritePlain(w.store.folder, nameOf(b)+noteSuffix, []byte(w.note))
}

// Note returns the blob's note, or fails with fs.ErrNotExist. It does not verify
// the content.
func (r *Reader) Note() ([]byte, error) {
	return metafile.ReadPlain(r.folder, nameOf(r.blob)+noteSuffix)
}

// blobOf returns the name of the blob to which a file belongs.
func blobOf(file string) (name string, ok bool) {
	for _, suffix := range []string{wholeSuffix, partSuffix, noteSuffix, noteSuffix + metafile.NewSuffix} {
		if name, ok = strings.CutSuffix(file, suffix); ok {
			return name, true
		}
	}
	return "", false
}
