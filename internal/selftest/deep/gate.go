package main

import (
	"context"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
)

// gate returns the parts of .ci/run that it may skip, as checks without commands.
// A part is a section, or a section's share for one package or module, such as
// race/host. .ci/run has the commands, and records the hashes that have passed.
func (c *catalog) gate() []check {
	published := c.publishedCode()
	tenetKV := code("kv/server/cmd/tenet-kv")

	all := []check{
		part("cross", published, files(".ci/cross")),
		part("histories", c.publicHistories().inputs, files("internal/selftest/deep")),
		part("databases", c.testsBelow("examples/transfer")),
		part("servers/faulttest", nil, tests("faulttest"), code("cmd/tenet")),
		part("servers/page", nil, tests("linearizability/page")),
		part("servers/demo", nil, tests("cmd/tenet/internal/demo")),
		part("servers/examples", c.testsBelow("examples/faults"), tenetKV),
		part("manual", nil, everything, markdown),
		part("prove", ruleProofInputs),
		c.verifierPart(),
		c.installationPart(),
		part("upgrade", published, c.ownFiles("internal/selftest/released")...),
		part("deploy", c.ownFiles("internal/selftest/kubetest"), files("deploy"), code("examples/counter"), tenetKV),
	}
	all = append(all, verifyParts()...)
	all = append(all, proofParts()...)
	for _, dir := range c.modules {
		if isPublished(dir) {
			all = append(all, part("nested/"+dir, c.testsBelow(dir)))
		}
	}
	for _, dir := range c.raced {
		if !slices.Contains(c.racedDeep, dir) {
			all = append(all, part("race/"+dir, nil, tests(dir)))
		}
	}
	return all
}

// part adds the scripts that have a part's commands to its inputs.
func part(name string, inputs []input, more ...input) check {
	section, _, _ := strings.Cut(name, "/")
	scripts := []input{files(".ci/sections/" + section + ".sh"), files(".ci/modules.sh"), files(".ci/programs.sh")}
	return check{name: name, inputs: slices.Concat(inputs, more, scripts)}
}

// installationPart returns the section install. It downloads the modules, which
// fails if any file in them has a name that Go does not allow.
func (c *catalog) installationPart() check {
	one := part("install", c.publishedCode(), files(".ci/install"))
	one.parameters = strings.Join(c.names, "\n")
	return one
}

// verifyParts returns the section verify: each protocol, and the whole nodes.
func verifyParts() (all []check) {
	command := []input{files("cmd/tenet"), files("internal/protocols/protocols.go")}
	for _, p := range allProtocols {
		all = append(all, part("verify/"+p.Name, protocolInputs(p), command...))
	}
	return append(all, part("verify/cluster", command, source("cmd/tenet/verify_cluster.go")))
}

// isPublished reports whether a directory belongs to a published module.
func isPublished(dir string) bool {
	return !isBenchmark(dir) && !strings.HasPrefix(dir+"/", verifierDir+"/")
}

// publishedCode returns all packages of the published modules.
func (c *catalog) publishedCode() (all []input) {
	for _, dir := range c.packages {
		if isPublished(dir) {
			all = append(all, code(dir))
		}
	}
	return all
}

// ownFiles returns the files of a package, and what its Go files import. It stands
// for tests that name the root of the checkout only to build programs there, and
// that would otherwise depend on everything.
func (c *catalog) ownFiles(dir string) []input {
	all := []input{files(dir)}
	for _, name := range c.names {
		if path.Dir(name) == dir && path.Ext(name) == ".go" {
			all = append(all, source(name))
		}
	}
	return all
}

// lintInputs decide how a module is linted.
var lintInputs = []input{
	files(".ci/sections/lint.sh"), files(".ci/programs.sh"), files(".ci/tidy"),
	files(".golangci.yml"), files("staticcheck.conf"),
}

var proofTag = regexp.MustCompile(`(?m)^//go:build proof\r?$`)

// verifierPart returns the part of the section code that lints and tests the verifier.
// Its tests load each package with a proof.
func (c *catalog) verifierPart() check {
	inputs := c.testsBelow(verifierDir)
	for _, name := range c.names {
		dir := path.Dir(name)
		if dir == "twopc/coordinator" {
			continue // it has only a test of the theorems, which the section race runs
		}
		if path.Ext(name) == ".go" && slices.Contains(c.packages, dir) && proofTag.Match(c.content[name]) {
			inputs = append(inputs, tests(dir))
		}
	}
	one := part("code/verifier", slices.Concat(inputs, lintInputs), files("spec"))
	one.coreOnly = true
	return one
}

// proofParts returns the other parts of that section, each of which lints and proves
// one package.
func proofParts() (all []check) {
	for _, core := range proof.Proved {
		// The imports of the verifier's tests are left out: they include other proved packages.
		one := part("code/"+core, lintInputs, tests(core), code(verifierDir), files(verifierDir), files("spec"))
		one.coreOnly = true
		all = append(all, one)
	}
	return all
}

// listGate prints the selected parts of .ci/run, each with the hash of its inputs.
func (o *options) listGate(ctx context.Context, out io.Writer) error {
	t, err := readCheckout(ctx)
	if err != nil {
		return err
	}
	if t.content[resultsFile] == nil {
		return fmt.Errorf("%s is missing: run this in the root of a checkout", resultsFile)
	}
	d := newTier(t, (&catalog{tree: t}).gate(), nil)
	parts, err := o.choose(io.Discard, d, d.checks)
	if err != nil {
		return err
	}
	if o.inputs {
		listInputs(out, d, parts)
		return nil
	}
	for i := range parts {
		fmt.Fprintln(out, parts[i].name, d.hashes[parts[i].name])
	}
	return nil
}
