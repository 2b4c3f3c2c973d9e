#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"
#include "replay/seeker/questions/lines/library_loads.h"
#include "replay/seeker/questions/lines/line_count.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/source_index.h"

#include <ranges>
#include <sstream>

namespace stopline::seek {

namespace {

/// The classes and functions around a line, as in ".Shelf.rows".
std::string pythonScopeAt(const std::string& file, int line) {
    std::vector<std::string> above;
    std::istringstream text(source::readText(file));
    for (std::string one; std::ssize(above) < line && std::getline(text, one);) {
        above.push_back(one);
    }
    std::string scope;
    std::size_t depth = std::string::npos;
    for (const std::string& one : above | std::views::reverse) {
        const std::size_t indent = one.find_first_not_of(" \t\r");
        if (indent >= depth || one[indent] == '#' || one[indent] == ')') {
            continue;
        }
        depth = indent;
        std::istringstream words(one);
        std::string keyword;
        std::string name;
        while (words >> keyword && keyword == "async") {
        }
        if (words >> name && (keyword == "class" || keyword == "def")) {
            scope.insert(0, '.' + name.substr(0, name.find_first_of("(:[")));
        }
    }
    return scope;
}

bool isPythonSubject(const std::string& subject, const std::string& file, const std::string& function,
                     int line) {
    return subject.empty() || pathEndsWith(file, subject) || ('.' + function).ends_with('.' + subject) ||
           (subject.ends_with('.' + function) && pythonScopeAt(file, line).ends_with('.' + subject));
}

std::vector<FileCounts> countPythonLines(const PythonCounts& counts, const std::string& subject) {
    std::map<std::string, std::map<int, LineCount>> files;
    for (const bool ofExpressions : {true, false}) {
        std::set<std::pair<std::string, int>> seen;
        for (const auto& [key, one] : counts.lines) {
            const bool isExpression = one.function.ends_with('>') && one.function != "<module>";
            if (isExpression == ofExpressions && isPythonSubject(subject, one.file, one.function, one.line)) {
                // A statement replaces the comprehensions in its line.
                LineCount& line = files[one.file][one.line];
                line = {one.line,
                        std::max(seen.emplace(one.file, one.line).second ? 0 : line.count, one.count)};
            }
        }
    }
    std::vector<FileCounts> all;
    for (const auto& [file, lines] : files) {
        std::ranges::transform(lines, std::back_inserter(all.emplace_back(FileCounts{file}).lines),
                               [](const auto& one) { return one.second; });
    }
    return all;
}

void doubtMergedLines(const LineInquiry& asked, const LineRange& part, const std::vector<LineCount>& counts) {
    std::set<int> withCode;
    std::set<int> passed;
    for (const LineCount& one : counts) {
        withCode.insert(one.line);
        if (one.isBlurred && one.count != 0) {
            passed.insert(one.line);
        }
    }
    if (passed.empty()) {
        return;
    }
    const auto& [file, first, last] = part;
    std::set<int> merged = linesBesideLostBranches(file, first, last, withCode);
    std::erase_if(merged, [&passed](int line) { return !passed.contains(line); });
    if (merged.empty()) {
        return;
    }
    const LineTable table(asked.search.image(), {.file = file}, asked.inquiry.tick);
    std::erase_if(merged, [&](int line) { return !lacksMarks(table.firstCode(part.file, line, line)); });
    if (!merged.empty()) {
        asked.inquiry.doubts.insert(doubtOnMergedLines(file, merged));
    }
}

} // namespace

std::vector<FileCounts> countLines(const LineInquiry& asked, const CountRequest& request) {
    const SourceIndex index(asked.search.image(), asked.inquiry.tick);
    std::vector<LineRange> parts;
    for (const std::string& file : index.filesNamed(request.subject)) {
        parts.push_back({file, 1, INT_MAX});
    }
    if (parts.empty() && !request.subject.empty()) {
        for (const SourceIndex::Definition& one : index.functionsNamed(request.subject)) {
            parts.push_back({one.file, one.first, one.last});
        }
    }
    const bool hasPython = PythonSearch(asked.search).present();
    if (parts.empty() && !hasPython) {
        throw SearchError(request.subject.empty()
                              ? "has no source lines; compile the program with -g"
                              : "has no function or source file `" + request.subject +
                                    "`; check the name, and that it was compiled with -g");
    }

    const RangeCounts counts = asked.count(request.range);
    std::vector<FileCounts> files = countPythonLines(counts.python, request.subject);
    if (hasPython && (parts.empty() || !files.empty())) {
        asked.inquiry.doubts.insert(
            "counts the lines of your own Python files in its main thread since MPI_Init; "
            "those without a count have not run there");
    }
    std::map<std::string, std::optional<RangeCounts>> libraries; // those with counts of their own
    for (const LineRange& part : parts) {
        const std::set<const Function*> functions = index.functionsWith(part);
        const Address code = functions.empty() ? 0 : (*functions.begin())->begin;
        const auto [library, isNew] = libraries.try_emplace(asked.search.image().files().fileAt(code));
        if (isNew && code != 0 && mayReplaceLibrary(asked.search, code)) {
            library->second = asked.countFor(code, request.range);
        }
        FileCounts file{part.file,
                        index.countLines(part, library->second ? library->second->code : counts.code)};
        if (request.subject.empty()) {
            std::erase_if(file.lines, [](const LineCount& one) { return one.count == 0; });
        } else {
            doubtMergedLines(asked, part, file.lines);
        }
        files.push_back(std::move(file));
        for (const Function* function : functions) {
            doubtCodeOfOperator(asked.inquiry, asked.search.image(), function->begin);
        }
    }
    return files;
}

} // namespace stopline::seek
