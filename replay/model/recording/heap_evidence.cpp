#include "replay/model/recording/heap_evidence.h"

#include "tracelib/format/logs/values.h"

namespace stopline::replay {

namespace {

using trace::ValueKind;

trace::ValueReader readerOf(const QByteArray& log) {
    return {reinterpret_cast<const std::byte*>(log.constData()), std::size_t(log.size())};
}

/// Forward to the next item that tells of memory, from the one where it stands.
bool findNext(trace::ValueReader& reader, EventIndex parted) {
    while (reader.kind() != ValueKind::None && !trace::isWrittenWhole(reader.kind())) {
        reader.next();
    }
    return reader.kind() != ValueKind::None && reader.event() < parted.value();
}

} // namespace

HeapEvidence heapEvidence(const QByteArray& recorded, const QByteArray& executed, EventIndex parted) {
    HeapEvidence found;
    found.parted = parted;
    trace::ValueReader then = readerOf(recorded);
    trace::ValueReader now = readerOf(executed);
    while (findNext(then, parted) && findNext(now, parted)) {
        // At one event the kinds stand in the order of their numbers.
        const bool one = then.event() == now.event() && then.kind() == now.kind();
        const bool thenFirst =
            then.event() < now.event() || (then.event() == now.event() && then.kind() < now.kind());
        if (!one) {
            (thenFirst ? then : now).next();
            continue;
        }
        const EventIndex event(now.event());
        const bool equal = then.value() == now.value();
        if (now.kind() == ValueKind::Base) {
            found.elsewhere = found.elsewhere || !equal;
        } else if (now.kind() == ValueKind::Heap && found.differs.value() == 0) {
            (equal ? found.same : found.differs) = event;
        } else if (now.kind() == ValueKind::Buffer && found.buffer.value() == 0 && !equal) {
            found.buffer = event;
            found.recorded = static_cast<std::uint64_t>(then.value());
            found.executed = static_cast<std::uint64_t>(now.value());
        }
        then.next();
        now.next();
    }
    return found;
}

QString movedText(const HeapEvidence& evidence) {
    if (evidence.buffer.value() == 0) {
        return {};
    }
    return QStringLiteral("the heap is not where it was: the buffer of event %1 was at 0x%2 in the recording "
                          "and is at 0x%3 now")
        .arg(evidence.buffer.value())
        .arg(evidence.recorded, 0, 16)
        .arg(evidence.executed, 0, 16);
}

QString causesText(const HeapEvidence& evidence, const QString& otherCauses) {
    if (evidence.elsewhere) {
        return QStringLiteral("The cause may be %1. It may also be an address: the recording was made with "
                              "address randomisation. Record with --fixed-addresses to rule that out.")
            .arg(otherCauses);
    }
    if (evidence.buffer.value() != 0) {
        return QStringLiteral("Heap addresses have changed, which matters if the program sorts, hashes, prints "
                              "or sends pointers. Use indices instead, or allocate before MPI_Init. Otherwise "
                              "the cause may be %1.")
            .arg(otherCauses);
    }
    if (evidence.nothingMoved()) {
        return QStringLiteral("The cause may be %1. Up to event %2 the heap was as in the recording.")
            .arg(otherCauses, QString::number(evidence.same.value()));
    }
    return QStringLiteral("The cause may be %1. It may also be a heap address: %2.")
        .arg(otherCauses,
             evidence.differs.value() != 0
                 ? QStringLiteral("the heap has differed from the recording since event %1 or earlier")
                       .arg(evidence.differs.value())
                 : QStringLiteral("allocations after MPI_Init can move between runs"));
}

} // namespace stopline::replay
