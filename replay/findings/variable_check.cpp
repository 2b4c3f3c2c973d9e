#include "replay/findings/variable_check.h"

#include "gdbmi/image/debug_file.h"
#include "replay/timeline/background.h"

#include <QThreadPool>

#include <sys/stat.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using image::DebugFile;
using image::ProgramVariable;

namespace {

using VariablesByBuffer = std::vector<std::vector<ProgramVariable>>;
using BufferQueries = std::vector<std::pair<std::string, trace::BufferPlace>>;

std::shared_ptr<DebugFile> unchangedFile(const std::string& path, std::uint64_t modified) {
    struct stat status {};
    const bool same =
        ::stat(path.c_str(), &status) == 0 &&
        std::uint64_t(status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec) == modified;
    return same ? DebugFile::atPath(path) : nullptr;
}

VariablesByBuffer lookUpVariables(const BufferQueries& queries) {
    std::map<std::pair<std::string, std::uint64_t>, std::shared_ptr<DebugFile>> files;
    VariablesByBuffer found;
    for (const auto& [path, place] : queries) {
        const auto [file, isNew] = files.try_emplace({path, place.modified});
        if (isNew) {
            file->second = unchangedFile(path, place.modified);
        }
        found.push_back(file->second ? file->second->variablesAt(place) : std::vector<ProgramVariable>());
    }
    return found;
}

bool canHold(const ProgramVariable& variable, const trace::TypeSignature& signature) {
    using enum trace::ValueClass;
    const trace::ValueClass sent = trace::basicTypes()[signature.runs[0].type].values;
    // Datatypes of one byte serve to send raw memory.
    if (!signature.uniform() || signature.runs[0].bytes == 1 || sent == Character ||
        signature.runs[0].basic().matchesAnything || variable.values == Raw) {
        return true;
    }
    const auto stored = [](trace::ValueClass values, std::uint64_t bytes) {
        return values == Complex ? std::pair(Real, bytes / 2)
                                 : std::pair(values == Logical ? Signed : values, bytes);
    };
    return stored(sent, signature.runs[0].bytes) == stored(variable.values, variable.elementBytes);
}

void compareWithVariables(const CheckResults& rank, const trace::CheckRecord& record,
                          const std::vector<ProgramVariable>& variables, FindingList& findings) {
    const trace::BufferPlace& place = record.buffer;
    const auto room = [&place](const ProgramVariable& one) {
        return one.address + one.bytes - place.address;
    };
    const ProgramVariable& largest = *std::ranges::max_element(variables, {}, room);
    const FindingSide side = rank.side(record.call);
    const QString function = side.after ? u"The call"_s : side.action.section(u' ', 0, 0);
    // Only a sample of the calls is examined, so repeats are not counted.
    if (place.bytes > room(largest)) {
        const QString text = place.output ? u"%1 may write %2 bytes, but `%3` has room for %4."_s
                                          : u"%1 reads %2 bytes, but `%3` ends after %4."_s;
        findings
            .add(FindingKind::BufferTooSmall,
                 text.arg(function, QString::number(place.bytes), QString::fromStdString(largest.name),
                          QString::number(room(largest))),
                 {side})
            .count = 1;
    }
    if (std::ranges::none_of(variables,
                             [&](const ProgramVariable& one) { return canHold(one, record.sent); })) {
        findings
            .add(FindingKind::BufferType,
                 u"%1 uses %2 for `%3`, which holds %4."_s.arg(function, basicTypeName(record.sent.runs[0]),
                                                               QString::fromStdString(largest.name),
                                                               QString::fromStdString(largest.elementType)),
                 {side})
            .count = 1;
    }
}

} // namespace

VariableCheck::VariableCheck(const std::vector<CheckResults>& results) : m_results(results) {
    BufferQueries queries;
    for (const CheckResults& rank : results) {
        for (const trace::CheckRecord& record : rank.buffers()) {
            queries.emplace_back(record.text, record.buffer);
        }
    }
    if (!queries.empty()) {
        const auto answer = std::make_shared<std::promise<VariablesByBuffer>>();
        m_variables = answer->get_future();
        const auto lookUp = [answer, queries] { answer->set_value(lookUpVariables(queries)); };
        canStartThread() ? QThreadPool::globalInstance()->start(lookUp) : lookUp();
    }
}

bool VariableCheck::finish(std::chrono::milliseconds patience, FindingList& findings) {
    if (!m_variables.valid() || m_variables.wait_for(patience) != std::future_status::ready) {
        return !m_variables.valid();
    }
    const VariablesByBuffer variables = m_variables.get();
    auto next = variables.begin();
    for (const CheckResults& rank : m_results) {
        for (const trace::CheckRecord& record : rank.buffers()) {
            if (const auto& candidates = *next++; !candidates.empty()) {
                compareWithVariables(rank, record, candidates, findings);
            }
        }
    }
    return true;
}

} // namespace stopline::replay
