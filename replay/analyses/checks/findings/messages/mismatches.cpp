#include "replay/analyses/checks/findings/messages/mismatches.h"

#include "replay/model/describe/words.h"
#include "replay/model/timeline/waits/rank_end.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A predefined type, or one half of a pair type such as MPI_DOUBLE_INT.
struct Representation {
    trace::ValueClass values;
    std::uint64_t bytes;
    bool matchesAnything = false;
};

/// Names for the same representation, such as MPI_LONG and MPI_INT64_T, count as equal.
bool sameRepresentation(Representation one, Representation other) {
    return one.matchesAnything || other.matchesAnything ||
           (one.bytes == other.bytes && (one.values == other.values || one.bytes == 1));
}

struct SignatureCursor {
    const trace::TypeSignature& signature;
    std::size_t index = 0;
    std::uint64_t begin = 0;

    [[nodiscard]] bool known() const {
        return index < signature.length || (signature.length > 0 && !signature.truncated);
    }
    [[nodiscard]] const trace::TypeSignature::Run& run() const {
        return signature.runs[index % signature.length];
    }
    [[nodiscard]] std::uint64_t end() const {
        return signature.uniform() ? UINT64_MAX : begin + std::uint64_t{run().count} * run().bytes;
    }
    /// The value at this offset of the current run, and the end of the values like it.
    [[nodiscard]] std::pair<Representation, std::uint64_t> at(std::uint64_t offset) const {
        using Shape = trace::BasicType::Shape;
        const trace::BasicType& type = run().basic();
        const std::uint64_t bytes = run().bytes;
        if (type.shape == Shape::WithIndex && bytes > sizeof(int)) {
            const std::uint64_t element = offset - (offset - begin) % bytes;
            const std::uint64_t value = bytes - sizeof(int);
            return offset < element + value
                       ? std::pair(Representation{type.values, value}, element + value)
                       : std::pair(Representation{trace::ValueClass::Signed, sizeof(int)}, element + bytes);
        }
        const bool isPair = type.shape == Shape::Two && type.values != trace::ValueClass::Complex;
        return {{type.values, isPair ? bytes / 2 : bytes, type.matchesAnything && !isPair}, end()};
    }
    void moveTo(std::uint64_t offset) {
        if (end() == offset) {
            begin = offset;
            ++index;
        }
    }
};

} // namespace

std::optional<std::pair<trace::TypeSignature::Run, trace::TypeSignature::Run>>
typeDifference(const trace::TypeSignature& one, const trace::TypeSignature& other, std::uint64_t bytes) {
    // Two periodic sequences that agree over the sum of their periods agree for ever.
    const int steps = 4 * (one.length + other.length);
    SignatureCursor a{one};
    SignatureCursor b{other};
    std::uint64_t offset = 0;
    for (int step = 0; step < steps && offset < bytes && a.known() && b.known(); ++step) {
        const auto [first, firstEnd] = a.at(offset);
        const auto [second, secondEnd] = b.at(offset);
        if (!sameRepresentation(first, second)) {
            return std::pair(a.run(), b.run());
        }
        const bool inStep = a.run().type == b.run().type || first.matchesAnything || second.matchesAnything;
        offset = inStep ? std::min(a.end(), b.end()) : std::min(firstEnd, secondEnd);
        a.moveTo(offset);
        b.moveTo(offset);
    }
    return std::nullopt;
}

void compareTransfer(const Evidence& evidence, const CheckResults& results, CallRef call,
                     FindingList& findings) {
    const CheckResults::Types& types = results.typesOf(call);
    if (types.sent == types.received || results.rejected(call)) {
        return;
    }
    const trace::EventDetails arguments = evidence.arguments(call);
    if (const auto runs =
            typeDifference(types.sent, types.received, std::max(arguments.sendBytes, arguments.recvBytes))) {
        findings.add(
            FindingKind::TypeMismatch,
            u"The datatypes of origin and target differ: %1 on rank %2 reads %3, but stores %4."_s.arg(
                evidence.nameOf(call), rankText(call.rank), basicTypeName(runs->first),
                basicTypeName(runs->second)),
            {evidence.side(call)});
    }
}

void compareMessage(const Evidence& evidence, const std::vector<CheckResults>& results,
                    const std::vector<RankScan>& scans, const Message& message, FindingList& findings) {
    if (!message.send || !message.post || message.state == MessageState::Cancelled) {
        return;
    }
    // The match of a pending receive can still change, unless MPI has failed on it.
    const RankEnd* end = evidence.timeline.endOf(message.post->rank);
    const bool failed =
        end != nullptr && (end->kind == RankEnd::Kind::MpiError || end->kind == RankEnd::Kind::Signal);
    if (!message.done && !failed) {
        return;
    }
    const auto sender = std::size_t(message.send->rank.value());
    const auto receiver = std::size_t(message.post->rank.value());
    const MaybeCall send = scans[sender].origin(*message.send, message, true);
    MaybeCall receive = scans[receiver].origin(*message.post, message, false);
    if (const auto kind = evidence.classOf(*message.post);
        kind == trace::CallClass::Mprobe || trace::isPoll(kind)) {
        receive = message.done && evidence.classOf(*message.done) == trace::CallClass::Mrecv ? message.done
                                                                                             : MaybeCall();
    }
    if (!send || !receive || results[sender].rejected(*send) || results[receiver].rejected(*receive)) {
        return;
    }
    const std::uint64_t bytes = evidence.arguments(*send).sendBytes;
    const std::uint64_t capacity = evidence.arguments(*receive).recvBytes;
    const auto report = [&](FindingKind kind, const QString& text, const QString& expected,
                            const QString& sent) {
        findings.add(kind,
                     text.arg(evidence.nameOf(*receive), rankText(receive->rank), expected,
                              rankText(send->rank), sent),
                     {evidence.side(*receive), evidence.side(*send)});
    };
    if (const auto types = typeDifference(results[sender].typesOf(*send).sent,
                                          results[receiver].typesOf(*receive).received, bytes)) {
        report(FindingKind::TypeMismatch, u"%1 on rank %2 expects %3, but rank %4 sent %5."_s,
               basicTypeName(types->second), basicTypeName(types->first));
    }
    // The trace has no size for datatypes over 2 GiB.
    if (bytes > capacity && (capacity > 0 || !message.done ||
                             evidence.results(*message.done).error != trace::ErrorClass::Success)) {
        report(FindingKind::Truncation, u"%1 on rank %2 has room for %3 bytes, but rank %4 sent %5."_s,
               QString::number(capacity), QString::number(bytes));
    }
}

} // namespace stopline::replay
