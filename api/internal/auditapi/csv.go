package auditapi

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"strconv"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
)

// Clients check that an export's last line ends with a number, so the last column must stay one.
const rowColumns = "sequence,time,node,category,action,outcome,status,request,organisation,issuer,name,domain,key," +
	"account,peer,client,target,subject,answer,omitted,run,count\r\n"

// appendCSV appends a row in rowColumns. A field that a spreadsheet would run as a formula gets an apostrophe.
func appendCSV(b []byte, proven client.ProvenRow) ([]byte, error) {
	r, err := proven.Parse()
	if err != nil {
		return b, err
	}
	m := &r.MIR
	fields := []string{
		strconv.FormatUint(r.Event.Sequence, 10), strings.Trim(string(strictjson.AppendTime(nil, r.Time)), `"`),
		r.Observer.Name, strings.Join(r.Event.Category, " "), r.Event.Action, r.Event.Outcome,
		strconv.Itoa(r.HTTP.Response.Status), r.HTTP.Request.ID, r.Organisation.ID, m.Issuer, m.Name, m.Domain, m.Key,
		cmp.Or(r.User.ID, r.User.Name), m.Peer, m.Client, m.Target, m.Subject, m.Answer,
		strconv.FormatUint(m.Omitted, 10), r.Batch.Run, strconv.Itoa(r.Batch.Count),
	}
	for i, field := range fields {
		if strings.IndexAny(field, "=+-@\t\r") == 0 {
			field = "'" + field
		}
		fields[i] = afterSemicolon.Replace(field)
	}
	buffer := bytes.NewBuffer(b)
	w := csv.NewWriter(buffer)
	w.UseCRLF = true
	err = w.WriteAll([][]string{fields})
	return buffer.Bytes(), err
}

// afterSemicolon is for spreadsheets that split lines at semicolons, as they do in much of Europe.
var afterSemicolon = strings.NewReplacer(";=", ";'=", ";+", ";'+", ";-", ";'-", ";@", ";'@")
