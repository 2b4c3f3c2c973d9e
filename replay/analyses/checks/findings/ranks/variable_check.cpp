#include "replay/analyses/checks/findings/ranks/variable_check.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/ranks/member_types.h"
#include "replay/model/timeline/background.h"

#include <QThreadPool>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using debuginfo::ProgramVariable;
using trace::PlaceUse;

namespace {

using Answers = std::vector<std::optional<PlaceFacts>>;

/// A freed block's address is soon reused, so a pointer that no statement on the stack names may dangle.
bool mayDangle(const ProgramVariable& pointer, const std::set<std::string>& words) {
    const std::string variable = pointer.name.substr(0, pointer.name.find('.'));
    const std::string member = pointer.name.substr(pointer.name.rfind('.') + 1);
    return !words.empty() && variable != "this" && !words.contains(variable) && !words.contains(member);
}

/// Compares the arguments of one rank.
class ArgumentComparison {
  public:
    ArgumentComparison(const CheckResults& rank, FindingList& findings)
        : m_rank(rank), m_findings(findings) {}

    void run(std::span<const std::optional<PlaceFacts>> answers) {
        std::vector<ProgramVariable> targets;
        std::set<std::string> words;
        const std::vector<trace::CheckRecord>& records = m_rank.buffers();
        for (std::size_t i = 0; i < records.size(); ++i) {
            const trace::CheckRecord& record = records[i];
            if (!answers[i]) {
                reportOtherBuild(record);
            }
            const PlaceFacts facts = answers[i].value_or(PlaceFacts());
            const std::vector<ProgramVariable>& variables = facts.variables;
            if (record.buffer.use == PlaceUse::Pointer) {
                // The pointers to one buffer are consecutive, and the innermost comes first.
                targets.insert(targets.end(), variables.begin(), variables.end());
                words.insert(facts.words.begin(), facts.words.end());
                if (i + 1 == records.size() || !isSameBuffer(record, records[i + 1])) {
                    comparePointers(record, std::exchange(targets, {}), std::exchange(words, {}));
                }
            } else if (facts.call) {
                compareArgumentList(record, *facts.call);
            } else if (!variables.empty()) {
                compareVariables(record, variables);
            }
        }
    }

  private:
    void reportOtherBuild(const trace::CheckRecord& record) {
        if (std::exchange(m_hasOtherBuild, true)) {
            return;
        }
        const QString text =
            u"%1 has changed since the job loaded it, so buffers were not compared with its variables."_s;
        m_findings
            .add(FindingKind::Incomplete, text.arg(fromNative(std::string(record.text))),
                 {m_rank.side(record.call)})
            .count = 1;
    }

    static bool isSameBuffer(const trace::CheckRecord& one, const trace::CheckRecord& other) {
        return other.buffer.use == PlaceUse::Pointer && one.call.event == other.call.event &&
               one.call.thread == other.call.thread && one.buffer.output == other.buffer.output &&
               one.sent == other.sent;
    }

    /// `text` follows the function's name. Only a sample of the calls is examined, so repeats are not
    /// counted.
    void report(FindingKind kind, const trace::CheckRecord& record, const QString& text) {
        const FindingSide side = m_rank.side(record.call);
        m_findings.add(kind, (side.after ? u"The call"_s : side.label) + u' ' + text, {side}).count = 1;
    }

    void compareVariables(const trace::CheckRecord& record, const std::vector<ProgramVariable>& variables) {
        const trace::BufferPlace& place = record.buffer;
        const auto room = [&place](const ProgramVariable& one) {
            return one.address + one.bytes - place.address;
        };
        const ProgramVariable& largest = *std::ranges::max_element(variables, {}, room);
        const QString name = QString::fromStdString(largest.name);
        const bool fits = place.bytes <= room(largest);
        if (place.use == PlaceUse::Handle) {
            nameHandle(record, largest);
            return;
        }
        if (place.use == PlaceUse::Request) {
            nameRequest(record, largest);
            return;
        }
        // Programs pass several members of a COMMON block as one buffer. MPI_STATUSES_IGNORE is a variable.
        if (!fits && ((largest.inCommonBlock && place.use != PlaceUse::Statuses) ||
                      (name.startsWith(u"mpi") && name.contains(u"ignore")))) {
            return;
        }
        if (!fits) {
            QString text;
            if (place.use != PlaceUse::Data) {
                text = u"needs %1 bytes for its "_s + arrayText(record) + u", but `%2` has room for %3."_s;
            } else if (place.output) {
                text = u"may write %1 bytes, but `%2` has room for %3."_s;
            } else {
                text = u"reads %1 bytes, but `%2` ends after %3."_s;
            }
            report(FindingKind::BufferTooSmall, record,
                   text.arg(QString::number(place.bytes), name, QString::number(room(largest))));
        }
        compareType(record, variables);
    }

    static QString arrayText(const trace::CheckRecord& record) {
        constexpr std::uint64_t kLargestStatus = 24;
        return record.buffer.use == PlaceUse::Statuses && record.buffer.bytes <= kLargestStatus
                   ? u"status"_s
                   : QString::fromLatin1(trace::arrayName(record.buffer.use));
    }

    void comparePointers(const trace::CheckRecord& record, std::vector<ProgramVariable> targets,
                         const std::set<std::string>& words) {
        const auto doubtful = std::ranges::stable_partition(
            targets, [&words](const ProgramVariable& one) { return !mayDangle(one, words); });
        if (doubtful.size() < targets.size()) {
            compareType(record, targets);
        }
    }

    /// Programs also view memory through several types, so one that fits is enough.
    void compareType(const trace::CheckRecord& record, const std::vector<ProgramVariable>& variables) {
        const auto fits = [&record](const ProgramVariable& one) {
            return trace::canHold(one.values, one.elementBytes, record.sent);
        };
        const auto reportType = [&](const trace::TypeSignature::Run& run, const ProgramVariable& variable) {
            report(FindingKind::BufferType, record,
                   u"uses %1 for `%2`, which holds %3."_s.arg(basicTypeName(run),
                                                              QString::fromStdString(variable.name),
                                                              QString::fromStdString(variable.elementType)));
        };
        if (!variables.empty() && std::ranges::none_of(variables, fits)) {
            reportType(record.sent.runs[0], variables.front());
        } else if (const auto mismatch = findMemberMismatch(m_rank, record, variables)) {
            reportType(mismatch->run, mismatch->member);
        }
    }

    /// "`requests[2]`". Empty unless the variable is a handle or an array of them.
    static QString handleName(const trace::CheckRecord& record, const ProgramVariable& variable) {
        if (variable.elementBytes == 0 || variable.elementBytes > sizeof(std::uint64_t)) {
            return {};
        }
        const std::uint64_t index = (record.buffer.address - variable.address) / variable.elementBytes;
        QString element;
        if (variable.bytes != variable.elementBytes) {
            element = variable.fortran ? u"(%1)"_s.arg(index + 1) : u"[%1]"_s.arg(index);
        }
        return u"`%1%2`"_s.arg(QString::fromStdString(variable.name), element);
    }

    void nameRequest(const trace::CheckRecord& record, const ProgramVariable& variable) {
        Finding* finding = m_findings.find(FindingKind::RequestLeak, m_rank.side(record.call));
        const QString name = handleName(record, variable);
        if (finding != nullptr && finding->sides.size() == 2 && !name.isEmpty() &&
            !finding->sides.back().namesHandle) {
            finding->sides.back().namesHandle = true;
            finding->sides.back().action += u" in "_s + name;
        }
    }

    void nameHandle(const trace::CheckRecord& record, const ProgramVariable& variable) {
        Finding* finding = m_findings.find(FindingKind::InvalidArgument, m_rank.side(record.call));
        const QString name = handleName(record, variable);
        if (finding != nullptr && !finding->namesHandle && !name.isEmpty()) {
            finding->namesHandle = true;
            finding->text += u" It is %1."_s.arg(name);
        }
    }

    void compareArgumentList(const trace::CheckRecord& record, const debuginfo::WrittenCall& call) {
        constexpr std::uint64_t kMostMissing = 2; // a macro may stand for many arguments
        const std::uint64_t needed = record.buffer.bytes + 1;
        const std::uint64_t missing = needed - std::uint64_t(call.arguments);
        if (trace::nameHash(call.name) == record.count && missing >= 1 && missing <= kMostMissing) {
            const QString name = QString::fromStdString(call.name).mid(4);
            const QString text =
                u"MPI_%1 gets %2 arguments, but takes %3, ending with ierror. MPI stores its "
                u"result through a stray pointer."_s;
            m_findings
                .add(FindingKind::InvalidArgument,
                     text.arg(name.left(1).toUpper() + name.mid(1)).arg(call.arguments).arg(needed),
                     {m_rank.side(record.call)})
                .count = 1;
        }
    }

    const CheckResults& m_rank;
    FindingList& m_findings;
    bool m_hasOtherBuild = false;
};

} // namespace

VariableCheck::VariableCheck(const Evidence& evidence, const std::vector<CheckResults>& results)
    : m_results(results) {
    std::vector<QByteArray> logs;
    for (const CheckResults& rank : results) {
        if (!rank.buffers().empty()) {
            logs.push_back(evidence.valuesOf(rank.rank()));
        }
    }
    if (logs.empty()) {
        return;
    }
    const auto answer = std::make_shared<std::promise<Answers>>();
    m_answers = answer->get_future();
    const auto lookUp = [answer, logs] {
        PlaceReader reader;
        Answers all;
        for (const QByteArray& log : logs) {
            std::ranges::move(reader.factsOf(log), std::back_inserter(all));
        }
        answer->set_value(std::move(all));
    };
    canStartThread() ? QThreadPool::globalInstance()->start(lookUp) : lookUp();
}

bool VariableCheck::finish(std::chrono::milliseconds patience, FindingList& findings) {
    if (!m_answers.valid() || m_answers.wait_for(patience) != std::future_status::ready) {
        return !m_answers.valid();
    }
    const Answers answers = m_answers.get();
    std::span rest(answers);
    for (const CheckResults& rank : m_results) {
        STOPLINE_ASSERT(rank.buffers().size() <= rest.size(), "each record of a place has an answer");
        ArgumentComparison(rank, findings).run(rest.first(rank.buffers().size()));
        rest = rest.subspan(rank.buffers().size());
    }
    return true;
}

} // namespace stopline::replay
