package copies

import (
	"image"
	"image/color"
	"math/rand/v2"
)

const screenWidth, screenHeight = 540, 1170

var chatGreen = rgb(0x075e54)

// screenshot shows a photograph in a drawn imitation of a gallery, a social feed or a chat.
func screenshot(random *rand.Rand, photo canvas) canvas {
	return pick(random, inGallery, inFeed, inChat)(random, photo)
}

// fit returns the box of a photograph at a place and with a width. Tall ones get narrower to fit.
func fit(photo canvas, at image.Point, width int) image.Rectangle {
	const tallest = 800
	height := min(width*photo.Rect.Dy()/photo.Rect.Dx(), tallest)
	return image.Rect(0, 0, height*photo.Rect.Dx()/photo.Rect.Dy(), height).Add(at)
}

// addToolbars draws the status bar, a title and a row of buttons at the bottom.
func (c canvas) addToolbars(random *rand.Rand, paper, ink color.RGBA) {
	c.fill(image.Rect(0, 0, screenWidth, 110), paper)
	c.fill(image.Rect(0, screenHeight-80, screenWidth, screenHeight), paper)
	c.write(random, image.Pt(24, 10), 70, 18, ink)
	c.fill(image.Rect(470, 14, 510, 30), ink)
	c.write(random, image.Pt(70, 60), 300, 26, ink)
	c.addButtons(screenHeight-56, ink, paper)
}

func (c canvas) addButtons(y int, ink, paper color.RGBA) {
	for x := 40; x < screenWidth; x += 108 {
		button := image.Rect(x, y, x+28, y+28)
		c.fill(button, ink)
		c.roundCorners(button, 10, paper)
	}
}

func inGallery(random *rand.Rand, photo canvas) canvas {
	screen := newCanvas(screenWidth, screenHeight, black)
	box := fit(photo, image.Point{}, screenWidth)
	screen.place(photo, box.Add(screen.Rect.Size().Sub(box.Size()).Div(2)))
	screen.addToolbars(random, pick(random, black, charcoal), white)
	return screen
}

func inFeed(random *rand.Rand, photo canvas) canvas {
	theme := pick(random, [2]color.RGBA{white, black}, [2]color.RGBA{black, white}, [2]color.RGBA{charcoal, white})
	paper, ink := theme[0], theme[1]
	screen := newCanvas(screenWidth, screenHeight, paper)
	margin := pick(random, 0, 16, 40)
	box := fit(photo, image.Pt(margin, 190+random.IntN(90)), screenWidth-2*margin)
	screen.fill(image.Rect(16, 120, 60, 164), silver)
	for y := box.Min.Y - 34; y > 116; y -= 28 {
		screen.write(random, image.Pt(72, y), 450, 20, ink)
	}
	screen.place(photo, box)
	screen.roundCorners(box, min(margin, 18), paper)
	screen.addButtons(box.Max.Y+12, silver, paper)
	for y := box.Max.Y + 56; y < screenHeight; y += 28 {
		screen.write(random, image.Pt(16, y), 200+random.IntN(310), 20, ink)
	}
	screen.addToolbars(random, paper, ink)
	return screen
}

func inChat(random *rand.Rand, photo canvas) canvas {
	width := 340 + random.IntN(80)
	box := fit(photo, image.Pt(pick(random, 24, screenWidth-24-width), 130+random.IntN(300)), width)
	screen, bubble := chatAround(random, box.Inset(-16))
	screen.fill(box.Inset(-6), bubble)
	screen.place(photo, box)
	screen.roundCorners(box, 10, bubble)
	screen.write(random, box.Max.Sub(image.Pt(80, 26)), 50, 14, white) // where the time is shown
	screen.addToolbars(random, chatGreen, white)
	return screen
}

// textChat draws a chat that has no picture.
func textChat(random *rand.Rand) canvas {
	screen, _ := chatAround(random, image.Rectangle{})
	screen.addToolbars(random, chatGreen, white)
	return screen
}

// chatAround draws messages on a wallpaper, except in a gap. It also returns the bubbles' colour.
func chatAround(random *rand.Rand, gap image.Rectangle) (canvas, color.RGBA) {
	theme := pick(random, // the wallpaper, its pattern, the bubbles and the text
		[4]color.RGBA{rgb(0xece5dd), rgb(0xe0d8cc), white, black},
		[4]color.RGBA{rgb(0x0b141a), rgb(0x182228), rgb(0x005c4b), white})
	wallpaper, pattern, bubble, ink := theme[0], theme[1], theme[2], theme[3]
	screen := newCanvas(screenWidth, screenHeight, wallpaper)
	for range 600 {
		stroke := pick(random, image.Rect(0, 0, 22, 2), image.Rect(0, 0, 2, 22))
		screen.fill(stroke.Add(image.Pt(random.IntN(screenWidth), random.IntN(screenHeight))), pattern)
	}
	for y := 120; y < screenHeight; y += 60 {
		message := image.Rect(18, y, 200+random.IntN(220), y+48).Add(image.Pt(pick(random, 0, 100), 0))
		if !message.Overlaps(gap) {
			screen.fill(message, bubble)
			screen.write(random, message.Min.Add(image.Pt(10, 10)), message.Dx()-20, 20, ink)
		}
	}
	return screen, bubble
}
