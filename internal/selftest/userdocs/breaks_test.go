//go:build extended

package userdocs

// release is the last release. At the next one, change it, and empty the lists
// below.
const release = "15c13a1f2"

// These lists have the deliberate breaks since the release. Add an entry, with its
// reason, in the commit that adds the upgrade step to CHANGELOG.md. An entry that
// is not needed fails the tests.

// goneNames are the Go names, package paths and fuzz targets that a page shows, and
// that no longer exist. Spell each as the failure does.
var goneNames = []string{
	// It was easily taken for replicated.ErrDiverged. Use host.ErrLogsDiffer.
	"host.ErrDiverged",
	// It is the default.
	"Config.StrictReplay",
	// Roles are the default, and need no second check.
	"TLS.Roles",
	"TLS.NodeName",
	// These were aliases of internal functions, which only Tenet's checks call.
	"rafttest.Abstraction",
	"twopctest.Abstraction",
	// The reader itself asks about every field without a role.
	"format.Review",
	// compat/raft replaces that module, and exports its data.
	"./replicated/hashicorp",
	"Config.ShedLoad",
	"Config.Snapshots",
	"Config.UseSnapshotStore",
	"hashicorp.Config",
	"hashicorp.Import",
	"hashicorp.NewObserver",
	"hashicorp.NewRaft",
	"hashicorp.Raft",
	"hashicorp.Restore",
	"hashicorp.Stores",
}

// programEdits do to the release's Go code what an upgrade step tells a user to do.
// The README's program is the file "README.md". For example:
//
//	{files: "examples/", old: "tenet.Start(", new: "tenet.StartKV("},
//	{files: "examples/shop/", drop: true},
var programEdits = []edit{
	// It is the default.
	{files: "replicated/example_naming_test.go", old: ", Roles: true}", new: "}"},
	// A replay is always checked.
	{files: "replicated/upgrade_steps_test.go", old: "{ c.StrictReplay = true }", new: "{}"},
	// One of its libraries was replicated/hashicorp.
	{files: "examples/faults/hashicorp/", drop: true},
}

// scriptEdits do the same to the "sh run" blocks of a page. For example:
//
//	{files: "README.md", old: "check calls.csv", new: "check --model kv calls.csv"},
var scriptEdits = []edit{
	// The model of a history is no longer guessed.
	{files: "README.md", old: "check calls.csv", new: "check --model kv calls.csv"},
	{files: "docs/check/anomalies.md", old: "check --page none skew.edn", new: "check --model list-append --page none skew.edn"},
	{files: "docs/check/checking-histories.md", old: "tenet history check ", new: "tenet history check --model kv "},
}
