//go:build cgo

package grape

// Query says what to search for: a [Vector] or another kind of vector, a [Text], the [PointID] of a
// point that has this vector, or one of the types in this file. The page docs/search.md explains all
// kinds of searches. [JSON] can be any query in the form of docs/requests.md.
type Query interface {
	encoder
	query()
}

// Nearest finds the points nearest to a vector or to a point. With Diversity, the results also differ
// from each other (maximal marginal relevance).
type Nearest struct {
	To Query
	// From 0 to 1: how much the results differ from each other.
	Diversity float64
	// How many points to choose from. Default: the limit of the search.
	CandidatesLimit int
}

// Recommend finds points that are similar to positive examples and not to negative ones. Examples are
// vectors or ids.
type Recommend struct {
	Positive, Negative []Query
	// "average_vector" (default), "best_score" or "sum_scores".
	Strategy string
}

// ContextPair consists of two examples. Points nearer to the positive one are preferred.
type ContextPair struct{ Positive, Negative Query }

// Discover finds the points nearest to a target, and prefers those that fit the pairs.
type Discover struct {
	Target  Query
	Context []ContextPair
}

// Context finds points that fit all pairs.
type Context []ContextPair

// RelevanceFeedback finds points near a target, and learns from the scores of earlier results.
type RelevanceFeedback struct {
	Target   Query
	Feedback []Feedback
	// The weights of the formula that docs/search.md explains.
	A, B, C float64
}

// Feedback is an example with its score.
type Feedback struct {
	Example Query
	Score   float64
}

// OrderBy sorts points by a payload field, which needs an index of the type integer, float or
// datetime. Values of another type than the index are left out, such as 1.5 with an integer index.
// A float index also contains integers.
type OrderBy struct {
	Key string
	// "asc" (default) or "desc".
	Direction string
	// The first value to return: a number or a date.
	StartFrom any
}

// Fusion combines the results of prefetches by a method: "rrf" (reciprocal rank fusion) or "dbsf".
type Fusion string

// RRF combines the results of prefetches by their ranks.
type RRF struct {
	// Default: 2.
	K int
	// One weight for each prefetch. Default: all are equal.
	Weights []float64
}

// Formula computes scores from those of the prefetches and from payloads.
type Formula struct {
	// An expression, as described in docs/formulas.md.
	Formula any
	// Values for points without the field.
	Defaults map[string]any
}

// Sample returns points at random.
type Sample struct{}

// Words ranks points by the words in the payload field Using, which needs an index of the type text.
type Words struct {
	Text string
	// The parameters of the ranking: {"bm25": {"k": 1.2, "b": 0.75}}.
	Scoring any
	// Also finds the words with typing errors.
	Typos bool
}

// Ask ranks points by the meaning of a question, with a bonus for names and other rare words.
type Ask struct {
	Text string
	// The model that computes the vector of the text, or else that vector.
	Model  string
	Vector Query
	// The payload field with the words. Default: the text field of the collection.
	Field string
	// Multiplies the bonus. Default: 1.
	Weight *float64
	// Also finds the words with typing errors.
	Typos bool
}

func (Vector) query()            {}
func (SparseVector) query()      {}
func (MultiVector) query()       {}
func (Text) query()              {}
func (PointID) query()           {}
func (JSON) query()              {}
func (Nearest) query()           {}
func (Recommend) query()         {}
func (Discover) query()          {}
func (Context) query()           {}
func (RelevanceFeedback) query() {}
func (OrderBy) query()           {}
func (Fusion) query()            {}
func (RRF) query()               {}
func (Formula) query()           {}
func (Sample) query()            {}
func (Words) query()             {}
func (Ask) query()               {}

func (j JSON) encode(m *message) { m.any(j) }

func (q Nearest) encode(m *message) {
	m.open()
	m.part("nearest", q.To)
	if q.Diversity != 0 || q.CandidatesLimit != 0 {
		m.key("mmr")
		m.open()
		m.value("diversity", q.Diversity)
		m.integer("candidates_limit", q.CandidatesLimit)
		m.close()
	}
	m.close()
}

// object writes an object with one member, which is an object.
func (m *message) object(name string, write func()) {
	m.open()
	m.key(name)
	m.open()
	write()
	m.close()
	m.close()
}

func (q Recommend) encode(m *message) {
	m.object("recommend", func() {
		list(m, "positive", q.Positive)
		list(m, "negative", q.Negative)
		m.text("strategy", q.Strategy)
	})
}

func (p ContextPair) encode(m *message) {
	m.open()
	m.part("positive", p.Positive)
	m.part("negative", p.Negative)
	m.close()
}

func (q Discover) encode(m *message) {
	m.object("discover", func() {
		m.part("target", q.Target)
		list(m, "context", q.Context)
	})
}

func (q Context) encode(m *message) {
	m.open()
	list(m, "context", q)
	m.close()
}

func (f Feedback) encode(m *message) {
	m.open()
	m.part("example", f.Example)
	m.value("score", f.Score)
	m.close()
}

func (q RelevanceFeedback) encode(m *message) {
	m.object("relevance_feedback", func() {
		m.part("target", q.Target)
		list(m, "feedback", q.Feedback)
		m.value("strategy", map[string]any{"naive": map[string]any{"a": q.A, "b": q.B, "c": q.C}})
	})
}

// orderBy writes the order of a scroll, which is not wrapped in an object as in a query.
func (m *message) orderBy(name string, order *OrderBy) {
	if order != nil {
		m.key(name)
		m.open()
		m.text("key", order.Key)
		m.text("direction", order.Direction)
		m.value("start_from", order.StartFrom)
		m.close()
	}
}

func (q OrderBy) encode(m *message) {
	m.open()
	m.orderBy("order_by", &q)
	m.close()
}

func (q Fusion) encode(m *message) {
	m.open()
	m.text("fusion", string(q))
	m.close()
}

func (q RRF) encode(m *message) {
	m.object("rrf", func() {
		m.integer("k", q.K)
		if q.Weights != nil {
			m.value("weights", q.Weights)
		}
	})
}

func (q Formula) encode(m *message) {
	m.open()
	m.value("formula", q.Formula)
	if q.Defaults != nil {
		m.value("defaults", q.Defaults)
	}
	m.close()
}

func (Sample) encode(m *message) { m.any(JSON(`{"sample":"random"}`)) }

func (q Words) encode(m *message) {
	m.object("text", func() {
		m.text("query", q.Text)
		m.value("scoring", q.Scoring)
		if q.Typos {
			m.value("typos", true)
		}
	})
}

func (q Ask) encode(m *message) {
	m.object("ask", func() {
		m.value("text", q.Text)
		m.text("model", q.Model)
		m.part("vector", q.Vector)
		m.text("field", q.Field)
		if q.Weight != nil {
			m.value("weight", *q.Weight)
		}
		m.value("typos", q.Typos)
	})
}
