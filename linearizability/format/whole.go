package format

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/linearizability/history"
)

// whole is a format of whole operations.
type whole struct {
	model string // name of the model for its operations
	init  history.Value
	read  func(ctx context.Context, r io.Reader, name string, opts *Options) (*history.History, error)
}

var wholes = map[Format]whole{
	EtcdJSON: {etcdModel, history.Nil, func(ctx context.Context, r io.Reader, name string, opts *Options) (*history.History, error) {
		h, err := readEtcd(ctx, r, name)
		return limited(h, err, opts)
	}},
	AwditText: {transactionsModel, history.Nil, readAwdit},
	PlumeText: {transactionsModel, initialZero, readPlume},
	Dbcop:     {transactionsModel, initialZero, readDbcop},
	DbcopJSON: {transactionsModel, initialZero, readDbcopJSON},
	DbcopText: {transactionsModel, initialZero, readDbcopText},
}

// etcdModel is the name of the model for the operations of etcd's tests.
const etcdModel = "etcd"

func (w whole) info(f Format, bytes int64) Info {
	return Info{Format: f, Model: w.model, Init: w.init, Bytes: bytes}
}

// runFiles are the files in which Jepsen and Maelstrom store the history of a
// run, in order of preference.
var runFiles = []string{"history.edn", "history.edn.gz", "history.json", "history.txt"}

const binaryJepsen = "Jepsen's binary test.jepsen is not supported: expected the history.edn that Jepsen writes beside it when a run ends"

func isFile(path string) bool {
	stat, err := os.Stat(path)
	return err == nil && !stat.IsDir()
}

// openDirectory reads a directory that holds a history: a run of Jepsen or
// Maelstrom, a report of etcd's robustness tests, or the output of DBCop.
func openDirectory(ctx context.Context, path string, opts *Options) (*history.History, Info, error) {
	for _, name := range runFiles {
		if file := filepath.Join(path, name); isFile(file) && opts.Format != Dbcop {
			h, info, err := Open(ctx, file, *opts)
			info.note("read " + name + " of the run directory")
			return h, info, err
		}
	}
	if isFile(filepath.Join(path, "test.jepsen")) {
		return nil, Info{}, fail(path, 0, binaryJepsen)
	}
	if _, err := os.Stat(filepath.Join(path, "latest")); err == nil {
		return nil, Info{}, fail(path, 0, "this directory holds many runs: expected one, such as "+filepath.Join(path, "latest"))
	}
	if err := opts.check(cmp.Or(opts.Format, EtcdJSON), path); err != nil {
		return nil, Info{}, err
	}
	if opts.Format == "" || opts.Format == Dbcop {
		h, found, err := openDbcop(ctx, path, opts)
		if found {
			return h, directoryInfo(Dbcop, h), err
		}
		if opts.Format == Dbcop {
			return nil, Info{}, fail(path, 0, "expected a directory with a "+dbcopFile)
		}
	}
	if opts.Format != "" && opts.Format != EtcdJSON {
		return nil, Info{}, fail(path, 0, fmt.Sprintf("this is a directory, expected a file in the format %s", opts.Format))
	}
	h, err := readEtcdDir(ctx, path)
	h, err = limited(h, err, opts)
	return h, directoryInfo(EtcdJSON, h), err
}

func directoryInfo(f Format, h *history.History) Info {
	info := wholes[f].info(f, 0)
	if h != nil {
		info.share(h)
	}
	return info
}

func limited(h *history.History, err error, opts *Options) (*history.History, error) {
	if err == nil && opts.MaxOperations > 0 && len(h.Operations) > opts.MaxOperations {
		return nil, tooMany(h.Name, int(h.Operations[opts.MaxOperations].CallLine), opts)
	}
	return h, err
}

func tooMany(name string, line int, opts *Options) error {
	return fail(name, line, fmt.Sprintf("expected at most %d operations, found more", opts.MaxOperations))
}
