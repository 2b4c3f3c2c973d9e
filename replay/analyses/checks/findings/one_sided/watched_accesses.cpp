#include "replay/analyses/checks/findings/one_sided/watched_accesses.h"

#include "replay/model/describe/words.h"
#include "tracelib/format/logs/values.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

FindingSide touchSide(const Evidence& evidence, RankId rank, EventIndex event,
                      const trace::AccessRecord& touch) {
    CallStack frames;
    for (const std::uint64_t frame : std::span(touch.frames, touch.frameCount)) {
        frames.emplace_back().address = CodeAddress(frame);
    }
    FindingSide side = evidence.side(rank, event, evidence.resolve(rank, frames));
    side.action = touch.writes ? u"store"_s : u"load"_s;
    return side;
}

void reportTouch(const Evidence& evidence, RankId rank, EventIndex event, const trace::AccessRecord& touch,
                 FindingList& findings) {
    const Timeline& timeline = evidence.timeline;
    const auto call = touch.rank < std::uint32_t(timeline.rankCount())
                          ? timeline.callAt(RankId(std::int32_t(touch.rank)), EventIndex(touch.startEvent))
                          : std::nullopt;
    if (!call) {
        return;
    }
    const QString who = u"Rank %1 %2 byte %3"_s.arg(rankText(rank), touch.writes ? u"writes"_s : u"reads"_s)
                            .arg(touch.address);
    const QString name = evidence.nameOf(*call);
    const QString text =
        !touch.inWindow
            ? u"%1 of the buffer of %2 before that operation is complete."_s.arg(who, name)
            : u"%1 of its window while %2 of rank %3 may access it."_s.arg(who, name, rankText(call->rank));
    Finding& finding =
        findings.add(touch.inWindow ? FindingKind::RmaConflict : FindingKind::BufferAccess, text,
                     {touchSide(evidence, rank, event, touch), evidence.side(*call)}, touch.count);
    finding.mayBeMore = true; // a watch ends with its first hit
    const QString caveatOfNote =
        u" This is correct only if the rank polls a flag in the window first, or this is that flag."_s;
    if (!touch.mayPoll) {
        if (finding.level == FindingLevel::Note) {
            finding.text.chop(caveatOfNote.size());
        }
        finding.level = FindingLevel::Error;
    } else if (finding.count == touch.count) {
        finding.level = FindingLevel::Note;
        finding.text += caveatOfNote;
    }
}

} // namespace

WatchResults::WatchResults(QByteArray values) : m_values(std::move(values)) {
    for (trace::ValueReader log(reinterpret_cast<const std::byte*>(m_values.constData()),
                                std::size_t(m_values.size()));
         log.kind() != trace::ValueKind::None; log.next()) {
        m_lastLength = log.kind() == trace::ValueKind::Check ? log.value() : m_lastLength;
    }
}

void WatchResults::add(EventIndex event, const trace::AccessRecord& record, const QString& text) {
    constexpr std::size_t kRoom = 2048;
    QByteArray access(kRoom / 2, '\0');
    access.resize(qsizetype(trace::encodeAccessRecord(record, std::as_writable_bytes(std::span(access)))));
    access += text.toUtf8().left(kRoom / 4);
    trace::CheckRecord envelope;
    envelope.kind = trace::CheckRecord::Kind::Access;
    envelope.call = {event.value(), 0, 1, false};
    envelope.text = {access.constData(), std::size_t(access.size())};
    std::byte bytes[kRoom];
    const auto length = std::int64_t(trace::encodeCheckRecord(envelope, bytes));

    // A writer that has just put an item of the last length continues the log.
    std::vector<std::byte> item(trace::ValueWriter::kItemBytes + trace::kMaxRandomBytes);
    const std::vector<std::byte> filler(std::size_t(std::max<std::int64_t>(m_lastLength, 0)));
    trace::ValueWriter writer;
    writer.put(item.data(), trace::ValueKind::Check, 0, std::exchange(m_lastLength, length), filler.data());
    m_values.append(reinterpret_cast<const char*>(item.data()),
                    qsizetype(writer.put(item.data(), trace::ValueKind::Check, 0, length, bytes)));
    m_changed = true;
}

void WatchResults::addNote(EventIndex event, const QString& text) {
    trace::AccessRecord note;
    note.kind = trace::AccessRecord::Kind::Note;
    add(event, note, text);
}

void findWatchedAccesses(const Evidence& evidence, const CheckResults& results, FindingList& findings) {
    using Kind = trace::AccessRecord::Kind;
    results.forEachAccess(
        [&](const trace::CallMark& mark, const trace::AccessRecord& record, std::string_view text) {
            if (record.kind == Kind::Touch) {
                reportTouch(evidence, results.rank(), EventIndex(mark.event), record, findings);
            } else if (record.kind == Kind::Note) {
                FindingSide side = evidence.side(results.rank(), EventIndex(mark.event), CodeAddress(0));
                side.site = QString::fromUtf8(text);
                findings.add(FindingKind::Incomplete, side.site, {side}).count = 1;
            }
        });
}

} // namespace stopline::replay
