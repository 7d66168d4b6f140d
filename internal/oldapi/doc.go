// Package oldapi tests that code written against a release still compiles and
// works where the declarations have changed since.
//
// Each test file is named after a release, and .ci/api also compiles it against
// that release, so it must not use the other files. It has to use every name
// that .ci/api-exceptions lists for the release.
package oldapi
