package smalljpeg

import "slices"

// scan is one pass over the picture. A sequential scan has whole blocks. A progressive one has either
// the blocks' first coefficients or a band of the others, and may leave their lowest bits to later scans.
type scan struct {
	*decoder
	stream

	parts       []part
	first, last int  // the band of coefficients
	shift       byte // how many low bits are left out
	refines     bool // the scan adds one bit to an earlier one

	mean  int16 // the first coefficient of the previous block of brightness
	empty int   // how many more blocks have no new coefficient in the band
}

// part is a component within a scan.
type part struct {
	component
	brightness bool
	dc, ac     *huffman
}

func (d *decoder) readScan(header []byte) error {
	d.scans++
	if d.scans > maxScans {
		return errUnsupported
	}
	s, err := d.newScan(header)
	if err != nil {
		return err
	}
	if !s.parts[0].brightness {
		d.skipScan()
		return nil
	}
	d.hasMeans = d.hasMeans || s.first == 0
	return s.read()
}

func (d *decoder) newScan(header []byte) (*scan, error) {
	if len(header) < 6 || len(header) != 4+2*int(header[0]) {
		return nil, errDamaged
	}
	s := &scan{decoder: d, last: 63}
	previous := -1
	for pair := range slices.Chunk(header[1:len(header)-3], 2) {
		i := slices.IndexFunc(d.components, func(c component) bool { return c.id == pair[0] })
		dc, ac := pair[1]>>4, pair[1]&15
		if i <= previous || max(dc, ac) > 3 {
			return nil, errDamaged
		}
		s.parts = append(s.parts, part{d.components[i], i == 0, &d.tables[0][dc], &d.tables[1][ac]})
		previous = i
	}
	if !d.progressive {
		return s, nil
	}
	band := header[len(header)-3:]
	s.first, s.last = int(band[0]), int(band[1])
	s.refines = band[2]>>4 != 0
	s.shift = band[2] & 15
	onlyMeans := s.first == 0 && s.last == 0
	validBand := s.first > 0 && s.first <= s.last && s.last < 64 && len(s.parts) == 1
	if !onlyMeans && !validBand {
		return nil, errDamaged
	}
	return s, nil
}

// skipScan passes over a scan that has only colours.
func (d *decoder) skipScan() {
	for {
		d.nextInterval()
		before := d.rest
		if d.nextMarker()&^7 != firstRestart {
			d.rest = before
			return
		}
	}
}

// read decodes the scan's units. A unit has a few blocks of each component, or else a single block.
func (s *scan) read() error {
	brightness := &s.parts[0]
	if len(s.parts) == 1 {
		brightness.across, brightness.down = 1, 1
	}
	s.stream = s.nextInterval()
	restarts, sinceRestart := 0, 0
	for y := 0; 8*y < s.height; y += brightness.down {
		for x := 0; 8*x < s.width; x += brightness.across {
			if s.restartEvery > 0 && sinceRestart == s.restartEvery {
				if int(s.nextMarker()) != firstRestart+restarts%8 {
					return errDamaged
				}
				s.stream = s.nextInterval()
				s.mean, s.empty, sinceRestart = 0, 0, 0
				restarts++
			}
			if !s.readUnit(y*s.columns + x) {
				return errDamaged
			}
			sinceRestart++
		}
	}
	return nil
}

// readUnit decodes the unit whose upper left block of brightness has a number, and reports success.
func (s *scan) readUnit(corner int) bool {
	for i := range s.parts {
		p := &s.parts[i]
		for y := range p.down {
			for x := range p.across {
				s.readBlock(p, corner+y*s.columns+x)
				if s.overrun() || p.dc.missed || p.ac.missed {
					return false
				}
			}
		}
	}
	return true
}

func (s *scan) readBlock(p *part, block int) {
	var kept []int16 // stays empty for a colour
	if p.brightness {
		kept = s.coefficients[block*s.kept:][:s.kept]
	}
	switch {
	case !s.progressive:
		s.readMean(p.dc, kept)
		s.readSequential(p.ac, kept)
	case s.first == 0:
		s.readMean(p.dc, kept)
	case s.refines:
		s.nonzero[block] = s.refineBand(p.ac, kept, s.nonzero[block])
	default:
		s.nonzero[block] |= s.readBand(p.ac, kept)
	}
}
