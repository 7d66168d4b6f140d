package bench

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/tenet-go/tenet/internal/loopback"
)

// cluster is three nodes of one system in this process. They communicate by TCP
// on loopback, and each keeps its data in its own folder.
type cluster interface {
	// Do applies a command and returns its result, which is the number of
	// commands applied so far. A majority of the nodes has the command on disk
	// when Do returns.
	Do(ctx context.Context, command string) (string, error)
	// Read returns the value of a key. It sees all commands that were answered
	// before the call.
	Read(ctx context.Context, key string) (string, error)
	// Snapshot writes the whole state of one node to disk. It returns when this
	// is done.
	Snapshot(ctx context.Context) error
	// Close stops the nodes.
	Close() error
}

// system is one of the systems that are compared.
type system struct {
	name string
	// start returns a cluster that has a leader. If dir has the data of an
	// earlier cluster, the new cluster uses it.
	start func(ctx context.Context, dir string) (cluster, error)
}

// systems lists the systems in the order of the tables.
var systems = []system{
	{"tenet", startTenet},
	{"hashicorp", startHashicorp},
	{"etcd", startEtcd},
}

// addresses returns a source of loopback addresses for the nodes whose data is
// in dir. After a restart it returns the same ones.
func addresses(dir string) func(count int) ([]string, error) {
	file := filepath.Join(dir, "addresses")
	return func(count int) ([]string, error) {
		text, err := os.ReadFile(file)
		if !errors.Is(err, os.ErrNotExist) {
			return strings.Fields(string(text)), err
		}
		all, err := loopback.Addresses(count)
		if err != nil {
			return nil, err
		}
		return all, os.WriteFile(file, []byte(strings.Join(all, "\n")), 0o600)
	}
}
