package page

import "strings"

// legend explains one thing that the pictures show.
type legend struct {
	Swatch string // the class of a colored box, if it has one
	Text   string
}

// color returns the classes of a bar that determine its color.
func (b *bar) color() string {
	if strings.HasSuffix(b.Class, " earliest") {
		return "earliest"
	}
	return strings.Replace(strings.TrimPrefix(b.Class, "op "), " open", "", 1)
}

// Legend explains the colors that occur in the strip.
func (o *overview) Legend() []legend {
	var ok, info, fail int
	for _, c := range o.Columns {
		ok, info, fail = ok+c.OK, info+c.Info, fail+c.Fail
	}
	var items []legend
	add := func(shown bool, swatch, text string) {
		if shown {
			items = append(items, legend{swatch, text})
		}
	}
	add(ok > 0, "ok", "ok")
	add(info > 0, "info", "outcome unknown")
	add(fail > 0, "fail", "failed")
	add(o.Span > 0, "span", "drawn below")
	add(len(o.Marks) > 0, "mark", "drawn, and in the failing part")
	add(o.Earliest >= 0, "head", "the earliest operation at which no order exists")
	return items
}

// legend explains the signs that occur in the charts, and no others.
func (p *Page) legend(charts []*chart) []legend {
	var has struct{ open, breaks, numbered, unordered bool }
	colors := map[string]bool{}
	for _, c := range charts {
		has.breaks = has.breaks || len(c.Breaks) > 0
		has.numbered = has.numbered || c.Numbered
		has.unordered = has.unordered || c.Unordered
		for _, b := range c.Bars {
			colors[b.color()] = true
			has.open = has.open || b.Open
		}
	}
	var items []legend
	for _, item := range []struct {
		shown        bool
		swatch, text string
	}{
		{colors["ok"], "ok", "ok"},
		{colors["ok witness"], "ok witness", "ok, in the failing part"},
		{colors["info"], "info", "outcome unknown: may take effect at any later moment, or never"},
		{colors["info witness"], "info witness", "outcome unknown, in the failing part"},
		{colors["fail"], "fail", "failed: took no effect"},
		{colors["fail witness"], "fail witness", "failed, in the failing part"},
		{colors["earliest"], "earliest", "✗ the earliest operation at which no order exists"},
		{has.open, "", "no right end: still open"},
		{has.numbered, "", "numbered notches: the moment at which the operation takes effect"},
		{has.unordered, "", "number: place in the order, which does not follow real time"},
		{has.breaks, "", "gray gap with +123: that many operations called there are not drawn"},
	} {
		if item.shown {
			items = append(items, legend{item.swatch, item.text})
		}
	}
	return items
}
