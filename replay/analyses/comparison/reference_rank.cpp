#include "replay/analyses/comparison/reference_rank.h"

namespace stopline::compare {

Operation::Key ReferenceRank::goodKey(Operation::Key key) const {
    if (const auto other = m_comms.find(key.comm); other != m_comms.end()) {
        key.comm = other->second;
    }
    return key;
}

bool ReferenceRank::readAhead() {
    if (m_read >= m_position + kWindow || m_reader.peek() == nullptr) {
        return false;
    }
    Operation operation = m_reader.take();
    if (operation.skipped) {
        return true;
    }
    m_index.emplace(operation.key, ++m_read);
    if (operation.isStarted() && operation.blocksAll && !operation.ignored()) {
        m_barriers.insert(m_read);
    }
    (operation.isStarted() ? m_started : m_data).emplace(m_read, std::move(operation));
    while (!m_data.empty() && m_data.begin()->first + kWindow < m_position) {
        remove(m_data, m_data.begin()->first);
    }
    return true;
}

Operation ReferenceRank::remove(Queue& queue, std::uint64_t serial) {
    Operation operation = std::move(queue.extract(serial).mapped());
    m_index.erase({operation.key, serial});
    m_barriers.erase(serial);
    m_position = std::max(m_position, serial);
    return operation;
}

std::optional<std::uint64_t> ReferenceRank::firstWith(const Operation::Key& key, std::uint64_t from) const {
    const auto found = m_index.lower_bound({key, from});
    return found != m_index.end() && found->first == key ? std::optional(found->second) : std::nullopt;
}

const Operation* ReferenceRank::firstStarted() {
    while (m_started.empty() && m_reader.peek() != nullptr) {
        if (!readAhead()) {
            ++m_position;
        }
    }
    return m_started.empty() ? nullptr : &m_started.begin()->second;
}

const Operation* ReferenceRank::nextStarted() {
    while (firstStarted() != nullptr && firstStarted()->ignored()) {
        remove(m_started, m_started.begin()->first);
    }
    return firstStarted();
}

std::optional<Operation> ReferenceRank::takeStarted(const Operation& operation, bool anyOrder) {
    const Operation::Key key = goodKey(operation.key);
    const Operation* first = firstStarted();
    for (; first != nullptr && first->key != key && first->ignored() && !operation.ignored();
         first = firstStarted()) {
        remove(m_started, m_started.begin()->first);
    }
    if (first == nullptr) {
        return std::nullopt;
    }
    if (first->key == key) {
        return remove(m_started, m_started.begin()->first);
    }
    const bool overdue = m_started.begin()->first + kWindow < m_position;
    if (!(anyOrder || m_reader.dependsOnTiming()) || operation.blocksAll || overdue) {
        return std::nullopt;
    }
    while (!firstWith(key) && m_barriers.empty() && readAhead()) {
    }
    const auto serial = firstWith(key);
    if (!serial || (!m_barriers.empty() && *m_barriers.begin() < *serial)) {
        return std::nullopt;
    }
    return remove(m_started, *serial);
}

bool ReferenceRank::mayBeCutOff(const Operation& operation, bool anyOrder) {
    if (!m_cutOff) {
        return false;
    }
    return nextStarted() == nullptr || ((anyOrder || m_reader.dependsOnTiming()) && !operation.blocksAll &&
                                        m_barriers.empty() && m_reader.peek() == nullptr);
}

std::optional<Operation> ReferenceRank::takeData(const Operation::Key& badKey,
                                                 std::optional<std::uint64_t> hash) {
    // The hashes differ if the sender has changed its buffer during the send, so the search must be short.
    constexpr int kMostCandidates = 1024;
    const Operation::Key key = goodKey(badKey);
    std::uint64_t from = 0;
    for (int candidates = 0; candidates < kMostCandidates;) {
        if (const auto serial = firstWith(key, from)) {
            const std::vector<Block>& blocks = m_data.at(*serial).blocks;
            if (!hash || blocks.empty() || blocks.front().hash == *hash) {
                return remove(m_data, *serial);
            }
            from = *serial + 1;
            ++candidates;
        } else if (!readAhead()) {
            break;
        }
    }
    if (m_cutOff && m_reader.peek() == nullptr) {
        return std::nullopt; // the one with the hash may be cut off
    }
    const auto serial = firstWith(key);
    return serial ? std::optional(remove(m_data, *serial)) : std::nullopt;
}

} // namespace stopline::compare
