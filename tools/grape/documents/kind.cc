#include "tools/grape/documents/kind.h"

#include <utility>

#include "tools/grape/input/file_format.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {

bool is_listed(std::string_view list, std::string_view word) {
    return !word.contains(' ') && list.contains(support::cat(' ', word, ' '));
}

std::optional<Kind> kind_of(const std::string& path) {
    using enum Kind;
    constexpr std::pair<Kind, std::string_view> kEndings[] = {
        {text, " txt text tex "},
        {markdown, " md markdown mdown mkd qmd rmd "},
        {mdx, " mdx "},
        {rst, " rst "},
        {asciidoc, " adoc asciidoc "},
        {org, " org "},
        {html, " html htm xhtml "},
        {pdf, " pdf "},
        {docx, " docx docm dotx "},
        {code,
         " asm astro bash bat c cc cjs clj cljs cmake cpp cs css cu cuh cxx dart el elm erl ex exs "
         "f90 fbs fish fs go gradle graphql groovy h hh hpp hrl hs hxx java jl js jsx kt kts less "
         "lisp lua m mjs mk ml mli mm mts nim nix pas php pl pm proto ps1 py pyi pyx r rb rkt rs "
         "sass scala scm scss sh sol sql sv svelte swift tcl tf ts tsx v vb vhd vue zig zsh "}};
    const std::string name = support::lowered(path.substr(path.rfind('/') + 1));
    if (is_listed(" makefile dockerfile cmakelists.txt meson.build gemfile rakefile ", name))
        return code;
    if (is_listed(" readme changelog changes news faq todo ", name)) return text;
    const std::string ending = input::format_name(name);
    for (const auto& [kind, endings] : kEndings) {
        if (is_listed(endings, ending)) return kind;
    }
    return std::nullopt;
}

}  // namespace grape::cli::documents
