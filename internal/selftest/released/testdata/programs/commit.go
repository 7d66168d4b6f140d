package main

// A resource of these services is a directory beside the data directories. It has
// a file for each branch, which the test reads: its name ends with the state, and
// its content is the transaction's value. No power is cut, so nothing is synced.

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

func init() {
	roles["paxoscommit"] = paxosCommitNode
	roles["coordinator"] = coordinatorNode
}

type resourceDir string

func openResource(config tenet.Config, id machine.NodeID) resourceDir {
	dir := filepath.Join(filepath.Dir(config.Dir), fmt.Sprint("resource-", id))
	exitOn(os.MkdirAll(dir, 0o755))
	return resourceDir(dir)
}

func (d resourceDir) file(branch, state string) string {
	return filepath.Join(string(d), hex.EncodeToString([]byte(branch))+"."+state)
}

// store renames the file, so that a kill leaves no branch without its value.
func (d resourceDir) store(branch, state, value string) error {
	temporary := d.file(branch, "temporary")
	if err := os.WriteFile(temporary, []byte(value), 0o644); err != nil {
		return err
	}
	return os.Rename(temporary, d.file(branch, state))
}

// handleTransactions serves requests of the form "VALUE RESOURCE...". The last
// resource votes against a value that ends with "!". Only an unknown outcome is
// an error.
func handleTransactions(run func(ctx context.Context, value string, resources []string) error, aborted error) {
	handle("/transact", func(ctx context.Context, request string) (string, error) {
		words := strings.Fields(request)
		err := run(ctx, words[0], words[1:])
		if errors.Is(err, aborted) {
			return fmt.Sprint("aborted: ", err), nil
		}
		return "committed", err
	})
}

var errVeto = errors.New("veto")

// A work is that of one branch.
type work struct {
	value string
	veto  bool
}

func workAt(value string, resources []string, i int) work {
	return work{value, strings.HasSuffix(value, "!") && i == len(resources)-1}
}

// manager is a resource manager of Paxos Commit, whose log has the prepared branches.
type manager struct{ dir resourceDir }

func (manager) Restore(twopc.Txn, string) error { return nil }
func (manager) Abort(twopc.Txn) error           { return nil }
func (manager) Forget(twopc.Txn)                {}

func (manager) Enlist(_ twopc.Txn, value string) (string, error) {
	if value == "" {
		return "", errVeto
	}
	return "", nil
}

func (m manager) Commit(t twopc.Txn, value string) error {
	return m.dir.store(fmt.Sprint(t.Coordinator, t.Epoch, t.Number), "committed", value)
}

func paxosCommitNode(ctx context.Context) {
	config := parseNode()
	node := must(tenet.StartCommit(ctx, config, group.Config{
		Manager:            manager{openResource(config, config.ID)},
		TransactionTimeout: 3 * time.Second, // a client waits that long for a killed node
	}))
	run := func(ctx context.Context, value string, resources []string) error {
		t, err := node.Begin(ctx)
		if err != nil {
			return err
		}
		for i, resource := range resources {
			w := workAt(value, resources, i)
			if w.veto {
				w.value = ""
			}
			at := machine.NodeID(must(strconv.Atoi(resource)))
			if _, err := t.Enlist(ctx, at, w.value); err != nil {
				t.Abort()
				return errors.Join(twopc.ErrAborted, err)
			}
		}
		return t.Commit(ctx)
	}
	handleTransactions(run, twopc.ErrAborted)
	handleProblems(func(ctx context.Context) []string {
		problems := node.Health(ctx).Problems
		if kept, err := node.Kept(ctx); kept > 0 || err != nil {
			problems = append(problems, fmt.Sprintf("%d transactions are unfinished (%v)", kept, err))
		}
		return problems
	})
	serve()
	exitOn(tenet.Wait(ctx, node))
}

// A database is a resource of the coordinator. All nodes use the same directories.
type database struct {
	dir    resourceDir
	active *sync.Map // this process's branches and their work
}

func (d database) Prepare(_ context.Context, branch string) error {
	found, _ := d.active.LoadAndDelete(branch)
	w := found.(work)
	if w.veto {
		return errVeto
	}
	return d.dir.store(branch, "prepared", w.value)
}

func (d database) Commit(_ context.Context, branch string) error {
	committed := d.dir.file(branch, "committed")
	err := os.Rename(d.dir.file(branch, "prepared"), committed)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, err := os.Stat(committed); err != nil {
		return coordinator.ErrBranchLost
	}
	return nil
}

func (d database) Abort(_ context.Context, branch string) error {
	return os.RemoveAll(d.dir.file(branch, "prepared"))
}

func (d database) Recover(context.Context) (branches []string, _ error) {
	files, err := os.ReadDir(string(d.dir))
	for _, file := range files {
		if name, prepared := strings.CutSuffix(file.Name(), ".prepared"); prepared {
			branches = append(branches, string(must(hex.DecodeString(name))))
		}
	}
	return branches, err
}

func coordinatorNode(ctx context.Context) {
	config := parseNode()
	active := new(sync.Map)
	databases := map[string]coordinator.Resource{}
	for id := range config.Peers {
		databases[fmt.Sprint(id)] = database{openResource(config, id), active}
	}
	node := must(coordinator.Open(ctx, coordinator.Config{Name: "released", Resources: databases, Replicated: &config}))
	run := func(ctx context.Context, value string, resources []string) error {
		return node.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
			for i, resource := range resources {
				branch, err := tx.Branch(resource)
				if err != nil {
					return err
				}
				active.Store(branch, workAt(value, resources, i))
			}
			return nil
		})
	}
	handleTransactions(run, coordinator.ErrAborted)
	handleProblems(func(ctx context.Context) []string {
		problems := node.Health(ctx).Problems
		if inDoubt, err := node.InDoubt(ctx); len(inDoubt) > 0 || err != nil {
			problems = append(problems, fmt.Sprintf("in doubt: %v (%v)", inDoubt, err))
		}
		return problems
	})
	serve()
	exitOn(tenet.Wait(ctx, node))
}
