package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/protocols"
)

// This file lists the model checks and the simulations.

// verify returns a check that runs one check of tenet verify --deep.
func verify(name, selected string) check {
	// The command prints this only if it has left out no selected check.
	const held = "the selected checks hold"
	return script(name, "tenet verify --deep --only "+exactly(selected), held)
}

// randomKinds are the random checks that a protocol can have, each with the
// divisor of its short form.
var randomKinds = []struct {
	name    string
	divisor int
}{{"rules", 40}, {"schedules", 100}, {"simulation", 40}, {"processes", 120}}

// modelsOfCode searches each core, and compares it with its spec, in the models
// that tenet verify leaves out by default.
func modelsOfCode() (all []check) {
	for _, p := range protocols.All() {
		near := []string{p.Folder(), path.Join(p.Folder(), p.Name+"test"), "spec/" + p.Specification.Folder + "/..."}

		quick := p.Checks(evidence.Options{})
		for _, name := range p.Checks(evidence.Options{Deep: true}) {
			if !slices.Contains(quick, name) {
				all = append(all, verify("model/"+name, name).about(near...))
			}
		}

		for _, m := range p.Models {
			// tenet verify does not search these, even with --deep.
			if !m.Huge && (!m.CodeOnly || m.Quick || m.Reduced) {
				continue
			}
			command := "tenet explore " + p.Name + " --model " + m.Name
			if m.Huge {
				command += " --reduce"
			}
			all = append(all, script("model/"+p.Name+"/"+m.Name, command, "HOLDS").about(near...))
		}
	}

	// These systems have no model in TLA+.
	large := fullTest("model/raft/large", "./raft/rafttest -run 'TestLarge$' -large .").about("raft", "raft/rafttest")
	large.expect = "--- PASS: TestLarge/"
	wal := fullTest("model/wal/all-behaviors", "./host/wal -run AllBehaviors -large").about("host/wal", "spec/wal/...")
	return allIn(releaseTier, append(all, large, wal)...)
}

// specChecks checks the specs, and their injected bugs, with the Go engine and with TLC.
//
// The two are compared through the counts in the READMEs of spec, which are TLC's:
// each must find no violation, and exactly those counts.
func (l list) specChecks() (all []check, err error) {
	listed, err := models.Read(os.DirFS(filepath.Join(l.root, "spec")))
	if err != nil {
		return nil, err
	}

	var dirs []string
	for _, m := range listed {
		dirs = append(dirs, path.Dir(m.Name))
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		one := fullTest("engine/"+dir, "./spec -deep -run '^TestModelsHold$/^%s$'", dir)
		one.expect = "--- PASS: TestModelsHold/" + dir + "/"
		all = append(all, one.about("spec/"+dir+"/...", "spec/abstract/...", "tla/...").in(releaseTier))

		bugs := fullTest("mutants/tlc/"+dir, "./spec -deep -run '^TestMutantsAreCaught$/^%s$'", dir)
		bugs.expect = "--- PASS: TestMutantsAreCaught/" + dir + "/"
		all = append(all, bugs.needing(tlcJar).in(soakTier))
	}

	withTLC := []check{
		fullTest("tlc/defaults", "./spec -run TestTLCChecksTheDefaultModels -deep").in(releaseTier),
		fullTest("tlc/mistakes", "./spec -run TestMistakesFail -deep").in(releaseTier),
	}
	withTLC = append(withTLC, l.comparisonsWithTLC()...)
	for _, m := range listed {
		withTLC = append(withTLC, modelUnderTLC(m))
	}
	for _, one := range withTLC {
		all = append(all, one.needing(tlcJar))
	}
	return all, nil
}

// modelUnderTLC checks one model with TLC.
func modelUnderTLC(m models.Model) check {
	command := "tenet spec check --temporal --engine tlc spec/" + m.Name + ".cfg"
	if m.Generated <= 60_000 { // Java's optimizing compiler would cost more time than it saves
		command = "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 " + command + " --workers 1"
	}
	counts := fmt.Sprintf(`(?m)^%d states generated, %d distinct states found, 0 states left on queue`, m.Generated, m.Distinct)
	return script("tlc/"+m.Name, command, counts).in(soakTier)
}

// comparisonsWithTLC are the tests of Tenet's tools that have TLC as their oracle.
func (l list) comparisonsWithTLC() []check {
	return allIn(soakTier,
		fullTest("tlc/exit-codes", "./cmd/tenet -run 'AreTLCs|TestSpecCheckDistributed|TestBothEngines' -tlc"),
		fullTest("tlc/driver", "./tla/tlc ./tla/modules ./tla/graph -run 'TestCheck|TLC'"),
		fullTest("tlc/temporal", "./tla -run TestTemporalProperties -temporal.tlc"),
		fullTest("tlc/generated", "./tla/difftest -run ByTLC -tlc -tlc-every %d -tlc-seed %d", l.shorten(20), l.seed),
		fullTest("tlc/graph-raft", "./raft/rafttest -run TestCodeRefinesSpec -models '^MCRestriction$' -dumped ."),
		fullTest("tlc/graph-twopc", "./twopc/twopctest -run TestCodeRefinesSpec -models '^MCOneParticipant$' -dumped ."),
		fullTest("tlc/weakened", "./spec -run TestTLCRefutesWeakenedInvariants -deep"),
	)
}

// simulations are the random runs of tenet verify --deep: those of each core, of
// real processes, and of whole nodes with each service.
func (l list) simulations() (all []check) {
	add := func(name, selected string, divisor int) {
		one := verify(name, selected)
		one.command += fmt.Sprintf(" --seed %d --shorten %d", l.seed, l.shorten(divisor))
		all = append(all, one)
	}

	for _, k := range randomKinds {
		for _, p := range protocols.All() {
			selected := p.Name + "/" + k.name
			if slices.Contains(p.Checks(evidence.Options{Deep: true}), selected) {
				add(k.name+"/"+p.Name, selected, k.divisor)
			}
		}
	}
	for _, s := range systems.All() {
		add("cluster/"+s.Name, "cluster/"+s.Name, 20)
	}
	return allIn(releaseTier, all...)
}
