// Package declare builds the models and the flags in a protocol's
// evidence.Protocol. It is apart from package bounds, which fuzz targets import,
// because package evidence brings the TLA+ engine.
package declare
