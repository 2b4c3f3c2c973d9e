#pragma once

#include "tracelib/format/logs/access_log.h"
#include "tracelib/preload/features/checks/reporter.h"

namespace stopline::preload {

using trace::AccessRecord;

/// Writes access records until they have used their share of the value log. OpenBuffers and WindowChecks each
/// own one.
class AccessWriter {
  public:
    /// `last` is the kind of the final record, which says that the share is used up.
    AccessWriter(AccessRecord::Kind last, std::size_t mebibytes) : m_last(last), m_share(mebibytes << 20U) {}

    [[nodiscard]] bool full() const { return m_used >= m_share; }

    void write(const CallMark& call, const AccessRecord& record) {
        if (full()) {
            return;
        }
        append(call, record);
        if (full()) {
            AccessRecord last;
            last.kind = m_last;
            append(call, last);
        }
    }

  private:
    static constexpr std::size_t kEnvelopeBytes = 14;

    void append(const CallMark& call, const AccessRecord& record) {
        std::byte bytes[768];
        CheckRecord envelope;
        envelope.kind = CheckRecord::Kind::Access;
        envelope.call = call;
        envelope.call.site = 1; // the trace has it, and these records can be many
        envelope.text = {reinterpret_cast<const char*>(bytes), trace::encodeAccessRecord(record, bytes)};
        Reporter::write(envelope);
        m_used += envelope.text.size() + kEnvelopeBytes;
    }

    AccessRecord::Kind m_last;
    std::size_t m_share;
    std::size_t m_used = 0;
};

} // namespace stopline::preload
