//go:build extended

package released

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/rsm"
)

// A journal is an application that lists its commands, except for padding.
type journal struct {
	text     string
	restored string // the text of the last snapshot that it has restored
}

func (j *journal) Apply(_ uint64, command string) string {
	if strings.HasPrefix(command, "padding") {
		return ""
	}
	j.text += command + ";"
	return j.text
}

func (j *journal) Query(string) string { return j.text }

func (j *journal) Snapshot() io.WriterTo { return strings.NewReader(j.text) }

func (j *journal) Restore(snapshot io.Reader) error {
	text, err := io.ReadAll(snapshot)
	j.text, j.restored = string(text), string(text)
	return err
}

// A database is a journal with its state in a file.
type database struct {
	journal
	file        string
	syncCommits bool

	mu        sync.Mutex
	committed struct {
		Text    string
		Records map[uint32][]byte
	}
}

var _ rsm.Persistent = (*database)(nil)

func openDatabase(file string, syncCommits bool) *database {
	d := &database{file: file, syncCommits: syncCommits}
	d.committed.Records = map[uint32][]byte{}
	content, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return d
	}
	if err := json.Unmarshal(must(content, err), &d.committed); err != nil {
		panic(err)
	}
	d.text = d.committed.Text
	return d
}

func (d *database) ApplyBatch(batch []rsm.Call) error {
	for i, call := range batch {
		batch[i].Result = d.Apply(call.Index, call.Command)
	}
	return nil
}

func (d *database) Commit(records []rsm.Record) error {
	d.mu.Lock()
	d.committed.Text = d.text
	for _, r := range records {
		d.committed.Records[r.Key] = []byte(r.Value)
	}
	d.mu.Unlock()
	if d.syncCommits {
		return d.Sync()
	}
	return nil
}

func (d *database) Record(key uint32) (string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return string(d.committed.Records[key]), nil
}

func (d *database) Sync() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return os.WriteFile(d.file, must(json.Marshal(d.committed)), 0o644)
}
