#include "tools/grape/command_table.h"

#include <array>

#include "tools/grape/command_parts.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli {
namespace {

const Option kDistance = choice_option(
    "distance", "NAME", "cosine (the default), dot, euclid (or l2), manhattan, hamming",
    {"cosine", "dot", "euclid", "l2", "manhattan", "hamming"});
const Option kQuiet = {.name = "quiet", .help = "do not show progress", .letter = 'q'};

const Command kCreate = {
    .name = "create",
    .summary = "create a collection, and the database if it does not exist",
    .text = {"A collection holds points; each has an id, a vector and a JSON payload. All vectors "
             "of a collection have the same number of dimensions.",
             "--vector adds a named vector, so that a point can have several. It is written as "
             "NAME:DIM, followed by a distance, an element type and a memory placement in any "
             "order, all optional: image:512:dot:float16:cold."},
    .arguments = {kDatabase, kCollection},
    .options =
        {number_option("dim", "number of dimensions, 1 to 65536", 'd'),
         kDistance,
         choice_option(
             "type", "NAME",
             "element type: float32 (the default), float16, uint8, int8, turbo4, turbo8, turbo16",
             {"float32", "float16", "uint8", "int8", "turbo4", "turbo8", "turbo16"}),
         choice_option("memory", "PLACE",
                       "where vectors are kept: cached (in mapped files, the default), pinned (in "
                       "memory), cold (on disk, with a cache)",
                       {"cached", "pinned", "cold"}),
         {.name = "vector",
          .help = "a named vector, as NAME:DIM[:...], instead of --dim; may be repeated",
          .value = Value::text,
          .shown = "SPEC",
          .repeated = true},
         {.name = "recall",
          .help = "share of the nearest points that searches must find, such as 0.9",
          .value = Value::real,
          .shown = "SHARE"},
         text_option("vector-index", "KIND",
                     "automatic (default), graph, or partitions, which need far less memory"),
         {.name = "small",
          .help = "round float32 vectors and use the smallest index: about a third of their size"}},
    .examples = {{"a collection of vectors with 100 dimensions",
                  "grape create my.grape words -d 100"},
                 {"two named vectors for each point",
                  "grape create my.grape photos --vector image:512:dot:float16 --vector text:384"}},
    .run = commands::run_create};

const std::vector<const char*> kImportText = {
    "Reads vectors (.npy, .fvecs, .bvecs, .fbin), JSON (.jsonl, .json), CSV (.csv, .tsv), and "
    "files written by `grape export`. All of them can be compressed (.gz, .zst). The command of "
    "the Python package also reads .parquet, .arrow, .npz, .h5 and .xlsx, and the directories of "
    "Chroma and LanceDB. Existing points with the same ids are replaced.",
    "Rows of vector files are numbered 0, 1, 2, ..., unless --id-field names a field with "
    "their ids. If the collection already has points, --append continues after the largest "
    "numeric id, and --replace starts from 0 and overwrites existing points.",
    "--payloads names a file with the payloads of the rows, in the same order: JSON, CSV or "
    "Parquet.",
    "Each line of a JSON lines file is a point, {\"id\": 1, \"vector\": [0.1, 0.2], "
    "\"payload\": {...}}. With --vector-field a line can be any object: that field is the "
    "vector, the field named by --id-field is the id, and the other fields are the payload. "
    "A CSV file is read in the same way; its first line contains the names of the columns. "
    "Its delimiter, encoding and types are detected; --dry-run shows them.",
    "With --embedder, FILE can be a folder or a document. Text, Markdown and source code are split "
    "into passages; the command of the Python package also reads HTML and docx, and with the extra "
    "grapedb[documents] PDF. Hidden files and those in .gitignore are left out. A file that cannot "
    "be read is named and skipped. Repeat the command to follow changes: it reads only new and "
    "changed files, and deletes the passages of deleted ones.",
    "Points are written in requests of 1000, each applied completely or not at all. After an "
    "error or Ctrl-C, the points of completed requests remain in the collection; the message "
    "says how many points were imported and how to resume.",
    "With --from-qdrant, there is no FILE. It copies COLLECTION, or all collections, with "
    "their settings, payload indexes and aliases. This needs libcurl or the program curl. The "
    "variable "
    "QDRANT_API_KEY contains the key of the server. All settings are checked first. A "
    "collection gets its name only when its counts and a sample equal those of the server; "
    "with --replace, it then replaces one of that name. Repeat the command to continue after "
    "an error. The command of the Python package also takes a directory of Qdrant's local "
    "mode."};

Option repeated_option(const char* name, const char* shown, const char* help) {
    return {.name = name, .help = help, .value = Value::text, .shown = shown, .repeated = true};
}

const std::vector<Option> kImportOptions = {
    text_option("from-qdrant", "URL", "copy from the REST API of a Qdrant server"),
    text_option("into", "NAME", "with --from-qdrant: another name for COLLECTION"),
    text_option("shard-key-field", "NAME",
                "with --from-qdrant: keep shard keys in this field of the payloads"),
    {.name = "split-shard-keys",
     .help = "with --from-qdrant: create a collection COLLECTION-KEY for each shard key"},
    {.name = "skip-refused",
     .help = "with --from-qdrant: leave out and list refused points, indexes and limits"},
    {.name = "restart", .help = "with --from-qdrant: do not continue an earlier import"},
    number_option("wait",
                  "with --from-qdrant: seconds to wait for a server that makes no progress; "
                  "the default is 300"),
    file_option("payloads", "file with one payload for each row of FILE"),
    number_option("first-id",
                  "number the points from N and overwrite existing ones; the default is 0"),
    {.name = "append", .help = "number the points after the largest numeric id"},
    {.name = "replace", .help = "number the points from 0 and overwrite existing ones"},
    text_option("id-field", "NAME",
                "take each id from this field or column; with --payloads, the field also remains "
                "in the payload"),
    text_option(
        "vector-field", "NAME",
        "take each vector from this field or column; dim_* means a column for each element"),
    text_option("text-field", "NAME",
                "with --embedder: compute each vector from this field or column"),
    text_option("embedder", "COMMAND",
                "computes the vectors of texts, as for `grape search`; `local` is a ready model"),
    text_option("language", "NAME",
                "with --embedder: the stop words and stems of a new collection's text index"),
    repeated_option(
        "include", "PATTERN",
        "import only the files of a folder that match, whatever their ending; can be repeated"),
    repeated_option(
        "exclude", "PATTERN",
        "leave out the files of a folder that match, as in .gitignore; can be repeated"),
    {.name = "no-ignore", .help = "also import the files in .gitignore, and installed packages"},
    {.name = "allow-empty", .help = "delete the passages of a folder that has lost all its files"},
    text_option("encoding", "NAME",
                "encoding of the documents that are not Unicode; by default it is detected"),
    number_option("max-size", "skip documents with more than N MB of text; the default is 20"),
    repeated_option(
        "type", "NAME=TYPE",
        "the type of a column: text, number, bool, json or decimal-comma; can be repeated"),
    text_option("columns", "NAMES",
                "names of the columns of a CSV file without a header, with commas between them"),
    repeated_option("keep-column", "NAME",
                    "import only this column, besides the id and the vector; can be repeated"),
    repeated_option("drop-column", "NAME", "leave out this column or field; can be repeated"),
    {.name = "dry-run", .help = "only show how the files would be read"},
    text_option("delimiter", "C",
                "character between the columns of a CSV file, or tab; by default it is detected"),
    {.name = "no-quotes", .help = "a quote in a CSV file is an ordinary character"},
    {.name = "multiline", .help = "lines in quotes are text, even if they look like rows"},
    kUsing,
    {.name = "create", .help = "create the collection if it does not exist"},
    kDistance,
    number_option("skip", "skip the first N rows or lines, for example to resume an import"),
    number_option("limit", "import at most N points"),
    number_option(
        "batch",
        "points per request, 1 to 100000; the default is 1000, or more for Parquet and Arrow"),
    kDurability,
    choice_option(
        "format", "NAME",
        "format of FILE, if its name does not show it: npy, fvecs, bvecs, jsonl, csv, json, "
        "tsv, fbin, parquet, arrow, glove",
        {"npy", "fvecs", "bvecs", "jsonl", "csv", "json", "tsv", "fbin", "parquet", "arrow",
         "glove"}),
    {.name = "no-optimize", .help = "do not run `grape optimize` afterwards"},
    kQuiet};

const Command kImport = {
    .name = "import",
    .summary = "import points from files, documents or a Qdrant server",
    .text = kImportText,
    .arguments = {kDatabase,
                  {.name = "COLLECTION", .help = kCollection.help, .required = false},
                  {.name = "FILE",
                   .help = "files to import; - reads stdin and requires --format",
                   .value = Value::file,
                   .required = false,
                   .repeated = true}},
    .options = kImportOptions,
    .examples =
        {{"vectors from NumPy, into a new collection",
          "grape import my.grape words vectors.npy --create"},
         {"vectors with payloads, and ids from a field of the payloads",
          "grape import my.grape words vectors.npy --payloads words.jsonl --id-field id --create"},
         {"a folder of documents, without its drafts",
          "grape import my.grape notes docs --embedder local --exclude drafts/ --create"},
         {"one document, with the stop words and stems of its language",
          "grape import my.grape notes manual.pdf --embedder local --language english --create"},
         {"a table with a column of vectors",
          "grape import my.grape items items.parquet --id-field id --create"},
         {"points from JSON lines", "grape import my.grape words points.jsonl"},
         {"more vectors for the same collection",
          "grape import my.grape words february.npy --append"},
         {"resume an interrupted import after 45,000 rows",
          "grape import my.grape words vectors.npy --skip 45000"},
         {"all collections of a Qdrant server",
          "grape import my.grape --from-qdrant http://localhost:6333"}},
    .run = commands::run_import};

const Command kExport = {
    .name = "export",
    .summary = "write a collection to a file",
    .text =
        {"Writes the settings of the collection, its payload indexes and all its points as JSON "
         "lines, compressed if the name ends with .gz. The command of the Python package also "
         "writes .parquet. `grape import --create` restores the "
         "collection from this file.",
         "The file gets its name when it is complete."},
    .arguments = {kDatabase,
                  kCollection,
                  {.name = "FILE",
                   .help = "file to create, which must not exist; - writes to stdout",
                   .value = Value::file}},
    .options = {kWhere, kFilter, kQuiet, kReadOnly},
    .examples = {{"", "grape export my.grape words words.jsonl.gz"},
                 {"restore it", "grape import my.grape restored words.jsonl.gz --create"}},
    .run = commands::run_export};

const Command kOptimize = {
    .name = "optimize",
    .summary = "build the graphs that make searches fast",
    .text =
        {"Searches scan all vectors that are not yet in a graph. A program that has the database "
         "open builds graphs in the background; this command builds them immediately, on all "
         "cores, and returns the space of deleted data. `grape import` runs it at the end.",
         "It can be interrupted at any time. The next run continues with the missing graphs."},
    .arguments = {kDatabase,
                  {.name = "COLLECTION",
                   .help = "name or alias of a collection; the default is all",
                   .required = false}},
    .options = {kQuiet},
    .examples = {{"all collections", "grape optimize my.grape"}},
    .run = commands::run_optimize};

const Command kEraseDeleted = {
    .name = "erase-deleted",
    .summary = "remove deleted payloads and vectors from all files",
    .text = {"Succeeds only if no file of the database contains a payload or a vector that was "
             "deleted or replaced before. Backups and exports are not changed."},
    .arguments = {kDatabase},
    .examples = {{"", "grape erase-deleted my.grape"}},
    .run = commands::run_erase_deleted};

const Command kInfo = {
    .name = "info",
    .summary = "describe a database, or one of its collections",
    .text = {},
    .arguments = {kDatabase, {.name = "COLLECTION", .help = kCollection.help, .required = false}},
    .options = {kReadOnly},
    .examples = {{"the database, with a list of its collections", "grape info my.grape"},
                 {"a collection", "grape info my.grape words"}},
    .run = commands::run_info};

const Command kCreateIndex = {
    .name = "create-index",
    .summary = "create an index of a payload field, for filters",
    .text = {"Filters on an indexed field read no payloads. An existing index of the field is "
             "replaced if its type differs.",
             "Without --type, the type is chosen by the values that the field has: bool, integer, "
             "float, datetime, geo, or keyword for other texts.",
             "An index of type text changes what conditions on the field mean: `contains` then "
             "compares whole words and ignores case."},
    .arguments = {kDatabase, kCollection, kFieldPath},
    .options = {choice_option(
                    "type", "NAME", "keyword, integer, float, bool, datetime, uuid, geo or text",
                    {"keyword", "integer", "float", "bool", "datetime", "uuid", "geo", "text"}),
                text_option("language", "NAME",
                            "a text index with the stop words and stems of this language")},
    .examples = {{"", "grape create-index my.grape words length"},
                 {"before there are points",
                  "grape create-index my.grape words length --type integer"},
                 {"for a search by words",
                  "grape create-index my.grape words word --language english"}},
    .run = commands::run_create_index};

const Command kDeleteIndex = {.name = "delete-index",
                              .summary = "delete the index of a payload field",
                              .text = {"Filters on the field still work, but read the payloads."},
                              .arguments = {kDatabase, kCollection, kFieldPath},
                              .examples = {{"", "grape delete-index my.grape words length"}},
                              .run = commands::run_delete_index};

const Command kCreateVector = {
    .name = "create-vector",
    .summary = "add a named vector to a collection",
    .text = {"Existing points do not have the new vector yet. SPEC is that of "
             "`grape create --vector`."},
    .arguments = {kDatabase,
                  kCollection,
                  {.name = "SPEC",
                   .help = "name, number of dimensions and settings: NAME:DIM[:...]"}},
    .examples = {{"", "grape create-vector my.grape photos caption:384:dot"}},
    .run = commands::run_create_vector};

const Command kDeleteVector = {
    .name = "delete-vector",
    .summary = "delete a named vector from a collection and all its points",
    .text = {"The name can be used again at once, with other settings."},
    .arguments = {kDatabase, kCollection, {.name = "NAME", .help = "name of the vector"}},
    .examples = {{"", "grape delete-vector my.grape photos caption"}},
    .run = commands::run_delete_vector};

const Command kInspect = {
    .name = "inspect",
    .summary = "describe the files of a database",
    .text = {"Reads the headers of all files without changing anything, so that it works on a "
             "read-only directory. No other process may have the database open. For the "
             "collections see `grape info`; to check every byte, `grape verify`."},
    .arguments = {kDatabase},
    .options = {kReadOnly},
    .examples = {{"", "grape inspect my.grape"}},
    .run = commands::run_inspect};

const Command kVerify = {
    .name = "verify",
    .summary = "check all checksums and the consistency of the database",
    .text = {"Reads all files and lists any damage. The exit code is 7 if there is any. "
             "`grape salvage` then copies everything that is intact."},
    .arguments = {kDatabase},
    .options = {kReadOnly},
    .examples = {{"", "grape verify my.grape"}},
    .run = commands::run_verify};

const Command kBackup = {
    .name = "backup",
    .summary = "copy a database to a new directory",
    .text = {"Reads and checks all files on the way. On the same file system, the copy shares most "
             "files with the database (hard links), so it needs little space.",
             "Programs that share the database can read and write meanwhile.",
             "The copy is a database. To restore it, open it instead of the original, or move it "
             "to the old path. `grape change-key --help` describes keys."},
    .arguments = {kDatabase,
                  {.name = "COPY",
                   .help = "directory of the copy; must not exist or be empty",
                   .value = Value::directory}},
    .options = {text_option("collection", "NAME", "copy only this collection"),
                {.name = "encrypt", .help = "encrypt the copy with the key in GRAPE_NEW_KEY"},
                kQuiet,
                kReadOnly},
    .examples = {{"", "grape backup my.grape /backup/monday.grape"}},
    .run = commands::run_backup};

const Command kSnapshot = {
    .name = "snapshot",
    .summary = "copy a database to one file",
    .text = {"The file is a snapshot like those of the server. Programs and commands open it "
             "read-only, without unpacking it. Run `grape optimize` first, so that it has all "
             "indexes."},
    .arguments = {kDatabase, {.name = "FILE", .help = "must not exist", .value = Value::file}},
    .options = kBackup.options,
    .examples = {{"", "grape snapshot my.grape my.snapshot"}},
    .run = commands::run_snapshot};

const Command kCopy = {
    .name = "copy",
    .summary = "copy a collection within its database",
    .text = {"The copy has the indexes of the original and shares its files, but is independent."},
    .arguments = {kDatabase, kCollection, {.name = "NAME", .help = "name of the copy"}},
    .options = {{.name = "replace", .help = "replace a collection that has this name"}},
    .examples = {{"", "grape copy my.grape words words-before"}},
    .run = commands::run_copy};

const Argument kArchiveAddress = {.name = "ARCHIVE",
                                  .help = "folder, s3://BUCKET/FOLDER or archive+https://HOST/PATH",
                                  .value = Value::directory};

const Command kArchive = {
    .name = "archive",
    .summary = "list the moments of an archive, or verify it",
    .text = {"A database sends all changes to its archive. The variable GRAPE_ARCHIVE names it for "
             "all commands that write, and for `grape serve`. Commands that read take the archive "
             "itself as their DATABASE.",
             "`list` prints the spans in which every moment can be restored. `verify` reads all "
             "their objects; the exit code is 7 if one is damaged or missing."},
    .arguments = {{.name = "ACTION",
                   .help = "list or verify",
                   .value = Value::choice,
                   .choices = {"list", "verify"}},
                  kArchiveAddress},
    .examples = {{"", "grape archive list s3://backups/shop"}},
    .run = commands::run_archive};

const Command kRestore = {
    .name = "restore",
    .summary = "restore from a backup, a snapshot, an archive or an export",
    .text = {"If DATABASE exists, the collections are copied into it, while programs may use it.",
             "An archive gives its newest moment, unless --at or --commit names another one."},
    .arguments = {{.name = "SOURCE",
                   .help = "directory, file, s3://BUCKET/FOLDER or archive+https://HOST/PATH",
                   .value = Value::file},
                  {.name = "DATABASE",
                   .help = "a new directory, a database, or the URL of a server",
                   .value = Value::directory}},
    .options = {text_option("at", "TIME", "such as 2027-01-31T14:30:00Z, or -10m for the past"),
                number_option("commit", "the state after this commit"),
                {.name = "partial",
                 .help = "accept an earlier state if the archive may lack commits up to that time"},
                text_option("collection", "NAME", "restore only this collection"),
                text_option("as", "NAME", "its name in an existing database"),
                {.name = "replace",
                 .help = "replace the collection, and so discard all its later writes"},
                {.name = "missing",
                 .help = "only add the points that the collection lacks; see --where"},
                kWhere,
                kFilter,
                {.name = "take-over",
                 .help = "make the new database the writer of the archive, instead of the old one"},
                kQuiet},
    .examples =
        {{"", "grape restore monday.grape my.grape --replace"},
         {"undo a wrong deletion",
          "grape restore s3://backups/shop my.grape --at=-10m --collection words --missing"},
         {"after the loss of a disk", "grape restore s3://backups/shop my.grape --take-over"}},
    .run = commands::run_restore};

const Command kHealth = {
    .name = "health",
    .summary = "check the store, background work, memory, disk and searches",
    .text = {"Asks the process that shares the database, if there is one. It reads no data; for "
             "that, see `grape verify`. The exit code is 8 if a check is critical."},
    .arguments = {kDatabase},
    .options = {kReadOnly},
    .examples = {{"", "grape health my.grape"}},
    .run = commands::run_health};

const Command kSalvage = {
    .name = "salvage",
    .summary = "copy everything that is intact from a damaged database",
    .text = {"Works even if the database no longer opens, and does not change it. No program may "
             "have it open.",
             "Points that may be incomplete or outdated, or may have been deleted, go to a second "
             "collection whose name ends with .suspect."},
    .arguments = {kDatabase,
                  {.name = "COPY",
                   .help = "directory of the new database; must not exist",
                   .value = Value::directory}},
    .options = {kReadOnly},
    .examples = {{"", "grape salvage my.grape saved.grape"}},
    .run = commands::run_salvage};

const Command kChangeKey = {
    .name = "change-key",
    .summary = "change the key of an encrypted database",
    .text = {"All commands take the key of a database from the variable GRAPE_KEY, and encrypt new "
             "databases with it. A key is passphrase:TEXT, file:PATH or pkcs11:ATTRIBUTES.",
             "This command replaces that key by the one in GRAPE_NEW_KEY. It rewrites only one "
             "small file. No program may have the database open."},
    .arguments = {kDatabase},
    .examples = {{"", "grape change-key my.grape"}},
    .run = commands::run_change_key};

const Command kRequest = {
    .name = "request",
    .summary = "run any request, written as JSON",
    .text =
        {"For operations that have no command of their own, such as aliases, transactions and "
         "batches. Prints the result as JSON. docs/requests.md lists all requests.",
         "With - it reads requests from stdin, one per line, and prints one result per line. It "
         "stops at the first error."},
    .arguments = {kDatabase, {.name = "JSON", .help = "the request; - reads requests from stdin"}},
    .options = {kDurability, kReadOnly},
    .examples = {{"delete a field of a payload",
                  "grape request my.grape '{\"delete_payload\": {\"collection_name\": \"words\", "
                  "\"points\": [1], \"keys\": [\"seen\"]}}'"},
                 {"several requests", "grape request my.grape - < requests.jsonl"}},
    .run = commands::run_request};

const Command kServe = {
    .name = "serve",
    .summary = "serve a database with Qdrant's REST and gRPC APIs",
    .text = {"Starts the program grape-server, which creates the database if necessary. Other "
             "programs on this machine can use it meanwhile. Ctrl-C stops the server.",
             "Variables such as GRAPE__SERVICE__API_KEY also change settings. SIGHUP reloads keys "
             "and certificates. The exit codes are those of the server: 1 after a failure, 2 for "
             "invalid settings."},
    .arguments = {{.name = "DATABASE",
                   .help = "directory of the database (default: storage.storage_path)",
                   .value = Value::directory,
                   .required = false}},
    .options =
        {text_option("host", "ADDRESS",
                     "address to listen on (default: 127.0.0.1; 0.0.0.0 with a key and TLS)"),
         number_option("port", "port for REST (default: 6333)"),
         number_option("grpc-port", "port for gRPC (default: 6334)"),
         text_option("bootstrap", "LIST",
                     "found a cluster with the nodes at these addresses, separated by commas"),
         text_option("join", "ADDRESS", "join the cluster of the node at this address"),
         text_option("archive", "ADDRESS", "send all changes to this folder or s3:// address"),
         text_option("lost-nodes", "IDS", "recover a cluster that has lost these nodes"),
         number_option("peer-port", "port for other nodes (default: 6335)"),
         text_option("uri", "URL", "as in Qdrant: the URL of this node in a cluster"),
         {.name = "snapshot",
          .help = "restore a snapshot before the first request; may be repeated",
          .value = Value::text,
          .shown = "FILE:COLLECTION",
          .repeated = true},
         file_option("storage-snapshot", "restore all collections of a snapshot"),
         {.name = "force-snapshot", .help = "let these two options replace collections"},
         {.name = "disable-telemetry", .help = "for Qdrant's scripts; Grape sends none"},
         file_option("config", "read settings from this YAML file"),
         file_option("config-path", "Qdrant's name for --config"),
         {.name = "set",
          .help = "change a setting; may be repeated",
          .value = Value::text,
          .shown = "KEY=VALUE",
          .repeated = true},
         {.name = "print-config", .help = "print and explain all settings, then exit"},
         {.name = "version", .help = "print the version of the server"}},
    .examples = {{"", "grape serve my.grape"}},
    .run = commands::run_serve};

const Command kCluster = {.name = "cluster",
                          .summary = "show the nodes of a running cluster",
                          .text = {"Asks one node. Set QDRANT_API_KEY if the server needs a key."},
                          .arguments = {{.name = "ACTION",
                                         .help = "status",
                                         .value = Value::choice,
                                         .choices = {"status"}},
                                        {.name = "URL",
                                         .help = "of any node (default: http://localhost:6333)",
                                         .required = false}},
                          .examples = {{"", "grape cluster status http://db1:6333"}},
                          .run = commands::run_cluster};

}  // namespace

const Command& commands::import_command() {
    return kImport;
}

std::span<const Command> listed_commands() {
    static const std::array kAll = {
        kCreate,      kImport, kExport,       kOptimize,     kSearch,       kPairs,
        kGet,         kScroll, kCount,        kFacet,        kExplain,      kRecall,
        kSetPayload,  kDelete, kEraseDeleted, kCreateVector, kDeleteVector, kCreateIndex,
        kDeleteIndex, kInfo,   kVerify,       kHealth,       kInspect,      kBackup,
        kSnapshot,    kCopy,   kSalvage,      kArchive,      kRestore,      kChangeKey,
        kRequest,     kServe,  kCluster,      kHelp};
    return kAll;
}

const Command& known_command(const std::string& name) {
    // These are for packagers, so no page lists them.
    for (const Command* command : {&kMan, &kCompletions}) {
        if (name == command->name) return *command;
    }
    std::vector<std::string> shown;
    for (const Command& command : listed_commands()) {
        if (name == command.name) return command;
        shown.emplace_back(command.name);
    }
    std::string advice = support::did_you_mean(name, shown);
    if (advice.empty()) advice = "; `grape --help` lists all commands";
    throw support::Failure(support::Exit::usage,
                           support::cat("unknown command '", name, "'", advice));
}

}  // namespace grape::cli
