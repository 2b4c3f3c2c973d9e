#include "replay/seeker/questions/lines/python_counts.h"

#include "replay/seeker/mechanisms/probe/python_memory.h"

namespace stopline::seek {

namespace {

/// The terms of the tap. The names take several words.
enum PythonTerm : std::uint8_t {
    Key,
    KeyOfUser,
    Number,
    FunctionName,
    FileName = FunctionName + 8,
    Terms = FileName + 40
};

std::string textOfTerms(const scan::Pass& pass, std::size_t first, std::size_t end) {
    const char* text = pass.words + first * sizeof(std::uint64_t);
    return {text, ::strnlen(text, (end - first) * sizeof(std::uint64_t))};
}

} // namespace

void PythonCounts::add(const PythonCounts& other) {
    for (const auto& [key, line] : other.lines) {
        if (const auto [own, isNew] = lines.try_emplace(key, line); !isNew) {
            own->second.count += line.count;
        }
    }
}

PythonLineTap::PythonLineTap(const process::ProcessMemory& checkpoint, PythonCounts& counts)
    : m_counts(counts) {
    using trace::PythonControl;
    if (!runsPython(checkpoint)) {
        return;
    }
    std::vector<expression::Term> terms;
    const auto addWords = [&terms](std::size_t offset, std::size_t end) {
        for (; terms.size() < end; offset += sizeof(std::uint64_t)) {
            terms.push_back(
                expression::Term::word(std::int64_t(trace::kPythonControlAddress + offset)).load({}));
        }
    };
    addWords(offsetof(PythonControl, current.line), KeyOfUser);
    addWords(offsetof(PythonControl, lastOfUser.line), Number);
    addWords(offsetof(PythonControl, line), FunctionName);
    addWords(offsetof(PythonControl, function), FileName);
    addWords(offsetof(PythonControl, file), Terms);
    addTap(readControl<Address>(checkpoint, offsetof(PythonControl, stopFunction)), std::move(terms));
}

void PythonLineTap::onPass(const scan::Pass& pass) {
    if (pass.value(Key) != pass.value(KeyOfUser) || pass.value(Number) == 0U) { // an empty module has line 0
        return;
    }
    const auto [known, isNew] = m_counts.lines.try_emplace(pass.value(Key).value());
    if (isNew) {
        known->second = {textOfTerms(pass, FileName, Terms), textOfTerms(pass, FunctionName, FileName),
                         int(pass.value(Number).value())};
    }
    ++known->second.count;
}

} // namespace stopline::seek
