#include "replay/protocol/history/stored_state.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/positional.h"

namespace stopline::history {

StoredState StoredState::read(const HistoryFolder& folder, std::uint64_t set, std::uint64_t host,
                              std::int32_t rank) {
    const SetFile file{.set = set, .host = host, .kind = FileKind::States};
    StoredState state;
    std::optional<ReceiveState> received;
    folder.read(file, rank, [&](RecordKind kind, std::int32_t, std::string_view payload) {
        if (kind == RecordKind::Image) {
            state.stored = positional::decode<StoredSetImage>(payload).value_or(StoredSetImage());
        } else if (kind == RecordKind::Ledger) {
            received = positional::decode<ReceiveState>(payload);
        }
        return true;
    });
    std::string problem;
    std::optional<agent::CheckpointImage> image = agent::decodeImage(state.stored.description, problem);
    if (!image || !received) {
        throw HistoryError(folder.pathOf(file) + " is missing or damaged");
    }
    state.image = std::move(*image);
    state.received = std::move(*received);
    return state;
}

} // namespace stopline::history
