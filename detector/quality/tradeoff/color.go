package tradeoff

import "fmt"

// Theme selects the colors of a chart.
type Theme string

const (
	// Auto has light colors, and dark ones where the viewer prefers them.
	Auto Theme = ""
	// Light has light colors.
	Light Theme = "light"
	// Dark has dark colors.
	Dark Theme = "dark"
)

// color is a role in the picture: one of those below, or a curve from curve0 on.
type color int

const (
	background color = iota
	text             // titles and labels
	muted            // ticks and notes
	grid
	curve0
)

// colors has the light and the dark color of each role. Most color-blind people
// can distinguish the curves by color; markers and labels also identify them.
var colors = [...][2]string{
	{"#ffffff", "#14171c"}, {"#1b1f24", "#e8eaed"}, {"#59636e", "#a3abb5"}, {"#dfe3e8", "#30363e"},
	{"#0a66c2", "#6db3ff"}, {"#c4500c", "#ffa066"}, {"#0c7d56", "#4fd6a4"}, {"#8b3fb0", "#d7a1f2"}, {"#8a6a00", "#e5c04b"}, {"#b32d54", "#ff8fae"},
}

// curveColors is how many curves have colors of their own.
const curveColors = len(colors) - int(curve0)

func curveColor(i int) color { return curve0 + color(i%curveColors) }

// paint returns the attributes that give a shape or a text its color. Viewers
// without style sheets show the attribute itself.
func (t Theme) paint(property string, c color) string {
	if t == Dark {
		return fmt.Sprintf("%s=%q", property, colors[c][1])
	}
	if t == Light {
		return fmt.Sprintf("%s=%q", property, colors[c][0])
	}
	return fmt.Sprintf("%s=%q class=%q", property, colors[c][0], class(property, c))
}

// class names a color in the style sheet: f or s, for the property, and a number.
func class(property string, c color) string { return fmt.Sprint(property[:1], int(c)) }

// style returns the style sheet that changes the colors where the viewer prefers
// a dark background.
func (t Theme) style() string {
	if t != Auto {
		return ""
	}
	s := "<style>@media (prefers-color-scheme: dark) {"
	for c := range colors {
		for _, property := range []string{"fill", "stroke"} {
			s += fmt.Sprintf(" .%s { %s: %s }", class(property, color(c)), property, colors[c][1])
		}
	}
	return s + " }</style>\n"
}
