// Tests that the HTTP handler refuses the scripts of other web sites.

package grape_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	grape "github.com/grapedb/grape/bindings/go"
)

func TestRESTRefusesOtherSites(t *testing.T) {
	var cases []struct {
		Host   string `json:"host"`
		Origin string `json:"origin"`
		Status int    `json:"status"`
	}
	check(t, grape.JSON(must[[]byte](t)(os.ReadFile("../requests_of_pages.json"))).Decode(&cases))
	server := httptest.NewServer(open(t))
	defer server.Close()
	for _, each := range cases {
		request := must[*http.Request](t)(http.NewRequest("GET", server.URL+"/collections", nil))
		request.Host = each.Host
		if each.Origin != "" {
			request.Header.Set("Origin", each.Origin)
		}
		response := must[*http.Response](t)(server.Client().Do(request))
		check(t, response.Body.Close())
		if response.StatusCode != each.Status {
			t.Errorf("%+v: got %d", each, response.StatusCode)
		}
	}
}
