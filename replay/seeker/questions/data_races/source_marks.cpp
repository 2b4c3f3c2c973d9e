#include "replay/seeker/questions/data_races/source_marks.h"

#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <cstring>
#include <set>

namespace stopline::races {

namespace {

bool containsAny(const std::string& text, std::initializer_list<const char*> parts) {
    return std::ranges::any_of(parts,
                               [&](const char* part) { return ::strcasestr(text.c_str(), part) != nullptr; });
}

bool hasWord(const source::Statement& statement, const char* word) {
    return std::ranges::any_of(statement.tokens, [word](const source::Token& one) {
        return ::strcasecmp(one.text.c_str(), word) == 0;
    });
}

/// Updates need no mark, because their instructions are locked. A name such as atomic_mass must get none.
bool namesAtomicAccess(const source::Token& token) {
    return token.text == "__sync_lock_release" ||
           (containsAny(token.text, {token.isLiteral ? "omp atomic" : "atomic"}) &&
            containsAny(token.text, {"load", "store", "read", "write", "clear"}) &&
            !containsAny(token.text, {"thread"}));
}

/// As an argument of a macro that makes a _Pragma of it.
bool spellsAtomicDirective(const source::Statement& statement) {
    return std::ranges::adjacent_find(
               statement.tokens, [](const source::Token& one, const source::Token& next) {
                   return one.text == "atomic" && (next.text == "read" || next.text == "write");
               }) != statement.tokens.end();
}

/// `macros` has the names of those that do.
bool accessesAtomically(const source::Statement& statement, const std::set<std::string>& macros) {
    return spellsAtomicDirective(statement) ||
           std::ranges::any_of(statement.tokens, [&macros](const source::Token& one) {
               return namesAtomicAccess(one) || macros.contains(one.text);
           });
}

} // namespace

std::map<int, LineMark> markLines(std::string_view text, source::Form form) {
    const source::SourceFile file(text, form);
    const std::vector<source::Statement> statements = file.statements();
    std::map<int, LineMark> lines;
    const auto mark = [&lines](const source::Statement& statement, LineMark kind) {
        for (int line = statement.firstLine(); line <= statement.lastLine(); ++line) {
            lines[line] = std::max(lines[line], kind);
        }
    };
    std::set<std::string> macros;
    LineMark pending = LineMark::Plain;
    int left = 0; // the statements that get it
    for (const source::Statement& one : statements) {
        if (!one.isDirective()) {
            if (left > 0) {
                mark(one, pending);
                left += hasWord(one, "{") && pending == LineMark::OpenMpAtomic ? 1 : -1;
            }
            if (form == source::Form::C && accessesAtomically(one, macros)) {
                mark(one, LineMark::Atomic);
            } else if (hasWord(one, "while")) {
                mark(one, LineMark::Polls);
            }
        } else if (one.tokens.size() > 2 && one.tokens[1].text == "define" &&
                   accessesAtomically(one, macros)) {
            macros.insert(one.tokens[2].text);
        } else if (containsAny(one.code(), {"omp atomic"}) && !hasWord(one, "define")) {
            const bool isUsed =
                containsAny(one.code(), {"read", "write", "capture", "compare", "seq_cst", "acq"});
            mark(one, pending = isUsed ? LineMark::OpenMpAtomic : LineMark::OpenMpUpdate);
            left = form != source::Form::C && hasWord(one, "capture") ? 2 : 1;
        } else if (containsAny(one.code(), {"omp flush"})) {
            pending = LineMark::Polls;
            left = 1;
        } else if (containsAny(one.code(), {"omp "})) {
            mark(one, LineMark::Directive);
        }
    }
    return lines;
}

LineMark SourceMarks::at(const std::string& file, int line) {
    if (line == 0) {
        return LineMark::Plain;
    }
    const auto [entry, isNew] = m_files.try_emplace(file);
    File& marks = entry->second;
    if (isNew && containsAny(file, {"/c++/"})) {
        marks.others =
            containsAny(file.substr(file.rfind("++/")), {"atomic"}) ? LineMark::Atomic : LineMark::Plain;
    }
    if (isNew && marks.others == LineMark::Plain) {
        const std::string text = source::readText(file);
        marks = {text.empty() ? LineMark::Unreadable : LineMark::Plain,
                 markLines(text, source::formOf(file, text))};
    }
    const auto found = marks.lines.find(line);
    return found != marks.lines.end() ? found->second : marks.others;
}

} // namespace stopline::races
