// Inside of order_log.cpp: the entries of an order log while they are being collected.
#pragma once

#include "replay/model/order/order_log.h"

namespace stopline::replay {

/// By the begin of a Start, then by position in its list: the source plus one, 0 where the receive was
/// cancelled.
using StartedSources = std::map<std::uint64_t, std::map<std::size_t, std::uint64_t>>;

/// Takes out the sources of what did not race. How often a poll failed stays, and so does all that is no
/// source.
void keepRacing(OrderEntries& entries, StartedSources& started, const FoundRaces& racing);

/// Appends a varint, as trace::ByteReader reads it.
void put(std::vector<std::byte>& bytes, std::uint64_t number);
/// Appends an entry that lies `step` events behind the previous one, as tracelib/format/logs/order.h says.
void put(std::vector<std::byte>& bytes, std::uint64_t step, const OrderEntry& entry);

} // namespace stopline::replay
