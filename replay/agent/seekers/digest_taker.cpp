#include "replay/agent/seekers/digest_taker.h"

#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/digest_protocol.h"
#include "replay/protocol/positional.h"
#include "replay/protocol/wire.h"

#include <fstream>
#include <iterator>

namespace stopline::agent {

DigestTaker::DigestTaker(trace::DataControl& control, int controlDescriptor, DataUse use)
    : m_control(control), m_seeker(control.verifier, controlDescriptor, {}) {
    if (const char* path = std::getenv(verify::kDigestVariable); path != nullptr && use == DataUse::Alone) {
        m_file = path;
        ::unsetenv(verify::kDigestVariable);
        std::ifstream file(m_file, std::ios::binary);
        m_order.assign(std::istreambuf_iterator<char>(file), {});
    }
    const verify::DigestOrder order =
        positional::decode<verify::DigestOrder>(m_order).value_or(verify::DigestOrder());
    control.replay.verify.order = {0, false, order.fill, order.fillsHeap};
    control.digest.wanted = use == DataUse::Store || !m_file.empty() ? 1 : 0;
}

void DigestTaker::update(Connection& window, pid_t rank) {
    if (m_control.digest.waits.load() == 0) {
        return;
    }
    if (!busy()) {
        const seek::Query query =
            positional::decode<verify::DigestOrder>(m_order).value_or(verify::DigestOrder());
        m_seeker.ask({1, {}, rank}, wire::encode(query));
    }
    for (const std::string& received : m_seeker.receive()) {
        std::string_view body = received;
        if (DataHeader header{}; !takeDataHeader(body, header) || header.kind != DataHeader::Kind::Answer) {
            continue;
        }
        m_seeker.abandon();
        const seek::Answer answer = wire::decode<seek::Answer>(body).value_or(seek::Answer());
        const std::string digest = positional::encode(
            answer.result.as<verify::Digest>().value_or(verify::Digest{.gap = answer.error}));
        if (m_file.empty()) {
            window.send(Channel::Data, encodeData({DataHeader::Kind::Answer, 0}, digest));
        } else {
            std::ofstream(m_file, std::ios::binary) << digest;
        }
        process::storeAndWake(m_control.digest.waits, 0);
    }
}

} // namespace stopline::agent
