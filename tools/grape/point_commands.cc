// The commands that search, read and change points.
#include "tools/grape/command_parts.h"
#include "tools/grape/commands/run.h"

namespace grape::cli {
namespace {

const Argument kIds = {.name = "ID",
                       .help = "a number, a UUID or any other text; '\"17\"' is the text 17",
                       .repeated = true};
const Option kPayload = text_option(
    "payload", "PATHS", "payload to show: all (the default), none, or paths separated by commas");
const Option kWithVectors = {.name = "vectors", .help = "show the vectors too"};
// What to search for.
const Option kVector =
    text_option("vector", "JSON", "a JSON array of numbers; - reads it from stdin");
const Option kId = text_option("id", "ID", "search by the vector of this point");
const Option kFile = file_option("file", ".npy, .fvecs or .bvecs file with the query vector");
const Option kRow = number_option("row", "row of the file, from 0 (the default)");
const Option kText = text_option("text", "WORDS", "search for these words in a payload field");
const Option kField = text_option(
    "field", "FIELD", "the payload field for --text; the default is the one that has a text index");
const Option kTypos = {.name = "typos", .help = "also find the words of --text with typing errors"};
const Option kEmbedder =
    text_option("embedder", "COMMAND",
                "also search by meaning, with the vector that this command computes for --text");
const Option kExact = {.name = "exact", .help = "compare all vectors instead of using the graph"};
const Option kEf = number_option(
    "ef", "size of the candidate list in a graph search; higher is slower, with better recall");
const Option kWantedRecall = {
    .name = "recall",
    .help = "the share of the nearest points to find, such as 0.9; lower is faster",
    .value = Value::real,
    .shown = "SHARE"};
const Argument kSomeIds = {.name = "ID", .help = kIds.help, .required = false, .repeated = true};

}  // namespace

const Command kSearch = {
    .name = "search",
    .summary = "find points by words, or by the nearest neighbours of a vector",
    .text = {"A vector is a JSON array, the vector of a point (which is then excluded from the "
             "results), or a row of a file. With cosine and dot a higher score is nearer, with "
             "the others a lower one.",
             "--text ranks the points by the words in a payload field, which needs a text index "
             "(`grape create-index`). With a model, it is a question, which is answered by meaning "
             "and by words. With a vector, the ranks of both are combined.",
             "The command for --embedder reads a JSON array of texts from stdin and prints a JSON "
             "array with a vector for each. `local` is a ready model in the command of the Python "
             "package; a collection that was imported with it needs no --embedder.",
             "Prints a table or the passages of documents on a terminal, and otherwise JSON lines, "
             "one per point."},
    .arguments = {kDatabase, kCollection},
    .options = {kText,
                kField,
                kTypos,
                kEmbedder,
                {.name = "weight",
                 .help = "how much the words of a question count; the default is 1",
                 .value = Value::real,
                 .shown = "NUMBER"},
                {.name = "rerank",
                 .help = "sort the best 30 results again, with `local` or a program",
                 .value = Value::text,
                 .shown = "COMMAND"},
                kVector,
                kId,
                kFile,
                kRow,
                number_option("limit", "maximum number of results; the default is 10", 'k'),
                number_option("offset", "skip the first N results"),
                {.name = "threshold",
                 .help = "only results with a better score than this",
                 .value = Value::real,
                 .shown = "SCORE"},
                kExact,
                kEf,
                kWantedRecall,
                kWhere,
                kFilter,
                kUsing,
                kPayload,
                kWithVectors,
                kReadOnly},
    .examples = {{"by words", "grape search my.grape words --text \"red wine\""},
                 {"by a vector", "grape search my.grape words --vector '[0.1, 0.9, 0.3]'"},
                 {"points similar to point 17", "grape search my.grape words --id 17 -k 5"},
                 {"by a row of a file, showing one field",
                  "grape search my.grape words --file queries.npy --row 3 --payload word"},
                 {"among some points",
                  "grape search my.grape words --id 17 --where \"kind = tree and height >= 5\""}},
    .too_many = "; to search for words, use --text",
    .run = commands::run_search};

const Command kGet = {
    .name = "get",
    .summary = "show points by their ids",
    .text = {"Points are listed in the order of the given ids. If a point does not exist, the "
             "others are shown, and the exit code is 3."},
    .arguments = {kDatabase, kCollection, kIds},
    .options = {kPayload, kWithVectors, kReadOnly},
    .examples = {{"two points", "grape get my.grape words 1 17"},
                 {"a point and its vector", "grape get my.grape words 17 --vectors --json"}},
    .run = commands::run_get};

const Command kScroll = {
    .name = "scroll",
    .summary = "list points in the order of their ids",
    .text =
        {"Numbers come first, then UUIDs, then other texts. If more points follow, a "
         "message says how to get the next page with --from.",
         "Prints a table on a terminal, and otherwise JSON lines, one per point. With --vectors, "
         "`grape import` can read them. `grape export` writes a complete collection."},
    .arguments = {kDatabase, kCollection},
    .options = {number_option("limit", "points per page; the default is 20", 'k'),
                text_option("from", "ID", "start at this id"),
                {.name = "all", .help = "list all points"},
                kWhere,
                kFilter,
                kPayload,
                kWithVectors,
                kReadOnly},
    .examples =
        {{"the first page", "grape scroll my.grape words"},
         {"some points with their vectors, as JSON lines",
          "grape scroll my.grape words --all --where \"kind = tree\" --vectors > trees.jsonl"}},
    .run = commands::run_scroll};

const Command kCount = {
    .name = "count",
    .summary = "count the points of a collection",
    .text = {},
    .arguments = {kDatabase, kCollection},
    .options = {kWhere, kFilter, kReadOnly},
    .examples = {{"", "grape count my.grape words"},
                 {"some points", "grape count my.grape words --where \"kind in (tree, shrub)\""}},
    .run = commands::run_count};

const Command kPairs = {
    .name = "pairs",
    .summary = "find duplicates, the nearest of each point, or matches in another collection",
    .text =
        {"With --threshold alone, each pair of similar points appears once. With cosine and dot a "
         "higher score is nearer, with the others a lower one.",
         "Prints tables on a terminal, and otherwise JSON lines, one per pair."},
    .arguments = {kDatabase, kCollection},
    .options = {{.name = "threshold",
                 .help = "only pairs with this score or a better one",
                 .value = Value::real,
                 .shown = "SCORE"},
                number_option("limit",
                              "maximum number of pairs for each point; the default is all "
                              "with --threshold, otherwise 10",
                              'k'),
                text_option("other", "COLLECTION", "take the second point of each pair from there"),
                text_option("other-using", "NAME", "name of the vector in --other"),
                number_option("threads", "number of cores to use; the default is 1"),
                kExact,
                kEf,
                kWantedRecall,
                kWhere,
                kFilter,
                kUsing,
                kReadOnly},
    .examples = {{"duplicates", "grape pairs my.grape words --threshold 0.98"},
                 {"the three nearest of each point", "grape pairs my.grape words --limit 3"}},
    .run = commands::run_pairs};

const Command kFacet = {
    .name = "facet",
    .summary = "count the points for each value of a payload field",
    .text =
        {"The most frequent values come first. Texts, integers and booleans are counted. An index "
         "of the field makes this faster; see `grape create-index`."},
    .arguments = {kDatabase, kCollection, kFieldPath},
    .options = {number_option("limit", "maximum number of values; the default is 10", 'k'), kWhere,
                kFilter, kReadOnly},
    .examples = {{"", "grape facet my.grape words kind"}},
    .run = commands::run_facet};

const Command kExplain = {
    .name = "explain",
    .summary = "show how a filter and a search with it are executed",
    .text =
        {"Shows the index that answers each condition, its estimate, how many points match (a "
         "range if payloads must be read to decide), and how a search would be done.",
         "With --text or a vector, the search runs. Each of its stages is shown with the number "
         "of points that it chose from, the number that it found, and its time. The stages "
         "below a stage, which are indented, found its candidates."},
    .arguments = {kDatabase, kCollection},
    .options = {kWhere, kFilter, kText, kField, kTypos, kEmbedder, kVector, kId, kFile, kRow,
                kUsing, kExact, kEf, kWantedRecall,
                number_option("limit", "maximum number of results of the search; the default is 10",
                              'k'),
                kReadOnly},
    .examples = {{"", "grape explain my.grape words --where \"height > 7\""},
                 {"a search", "grape explain my.grape words --text \"red wine\" --id 17"}},
    .run = commands::run_explain};

const Command kRecall = {
    .name = "recall",
    .summary = "measure how many of the nearest points searches find, and how fast",
    .text = {"Compares searches with several values of --ef, and with the default, to exact ones.",
             "Without --file, the queries are random stored vectors. These are easier than most "
             "real queries."},
    .arguments = {kDatabase, kCollection},
    .options = {file_option("file", ".npy, .fvecs or .bvecs file with a query in each row"),
                number_option("queries", "maximum number of queries; the default is 200"),
                number_option("limit", "results of each search; the default is 10", 'k'),
                file_option("svg", "also draw a chart into this file"), kUsing, kReadOnly},
    .examples = {{"", "grape recall my.grape words"},
                 {"with real queries",
                  "grape recall my.grape words --file queries.npy --svg recall.svg"}},
    .run = commands::run_recall};

const Command kSetPayload = {
    .name = "set-payload",
    .summary = "set fields in the payloads of points",
    .text = {"PAYLOAD is a JSON object. Its fields replace those of the points; null deletes a "
             "field, and all other fields stay as they are. Prints how many points were changed.",
             "Either all points are changed or none."},
    .arguments = {kDatabase,
                  kCollection,
                  {.name = "PAYLOAD", .help = "the fields to set, as a JSON object"},
                  kSomeIds},
    .options = {{.name = "all", .help = "change all points"}, kWhere, kFilter, kDurability},
    .examples = {{"two points", "grape set-payload my.grape words '{\"seen\": true}' 1 17"},
                 {"all points that match",
                  "grape set-payload my.grape words '{\"kind\": null}' --where \"kind = old\""}},
    .run = commands::run_set_payload};

const Command kDelete = {
    .name = "delete",
    .summary = "delete points, or a collection",
    .text = {"Ids that do not exist are ignored. Prints how many points were deleted. With "
             "--collection the collection itself is deleted, with all of its points."},
    .arguments = {kDatabase, kCollection, kSomeIds},
    .options = {{.name = "all", .help = "delete all points; the empty collection remains"},
                {.name = "collection", .help = "delete the collection itself"},
                kWhere,
                kFilter,
                kDurability},
    .examples = {{"two points", "grape delete my.grape words 1 17"},
                 {"all points that match", "grape delete my.grape words --where \"word is empty\""},
                 {"a collection", "grape delete my.grape words --collection"}},
    .run = commands::run_delete};

}  // namespace grape::cli
