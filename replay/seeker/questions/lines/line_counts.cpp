#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/source_index.h"

namespace stopline::seek {

namespace {

std::vector<FileCounts> countPythonLines(const PythonCounts& counts, const std::string& subject) {
    std::map<std::string, std::map<int, LineCount>> files;
    for (const bool ofExpressions : {true, false}) {
        std::set<std::pair<std::string, int>> seen;
        for (const auto& [key, one] : counts.lines) {
            const bool isExpression = one.function.ends_with('>') && one.function != "<module>";
            const bool isWanted = subject.empty() || pathEndsWith(one.file, subject) ||
                                  ('.' + one.function).ends_with('.' + subject);
            if (isWanted && isExpression == ofExpressions) {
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

} // namespace

std::vector<FileCounts> countLines(const LineInquiry& asked, const CountRequest& request) {
    const SourceIndex index(asked.search.image(), asked.checkpoint(), asked.inquiry.tick);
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
    for (const LineRange& part : parts) {
        FileCounts file{part.file, index.countLines(part, counts.code)};
        if (request.subject.empty()) {
            std::erase_if(file.lines, [](const LineCount& one) { return one.count == 0; });
        }
        files.push_back(std::move(file));
        for (const Function* function : index.functionsWith(part)) {
            doubtCodeOfOperator(asked.inquiry, asked.search.image(), function->begin);
        }
    }
    return files;
}

} // namespace stopline::seek
