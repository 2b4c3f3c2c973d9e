#include "replay/model/recording/save_records.h"

#include "replay/model/recording/recording_file.h"

#include <algorithm>

namespace stopline::replay {

std::string encodeSaveRecord(const SaveRecord& save) {
    FileFields fields{
        {"number", std::to_string(save.number)}, {"cause", save.cause}, {"nan", save.atNan ? "1" : "0"}};
    if (!save.remarks.empty()) {
        fields["remarks"] = save.remarks;
    }
    if (!save.part.recording.empty()) {
        fields["history"] = save.part.recording;
        fields["from"] = std::to_string(save.part.fromNs);
        if (save.part.toNs != HistoryPart::kEnd) {
            fields["to"] = std::to_string(save.part.toNs);
        }
    }
    return encodeFileFields(fields);
}

SaveRecord decodeSaveRecord(std::string_view text) {
    const FileFields fields = decodeFileFields(text);
    return {.number = std::uint64_t(std::max<std::int64_t>(fileNumber(fields, "number", 0), 0)),
            .cause = fileField(fields, "cause"),
            .atNan = fileNumber(fields, "nan", 0) != 0,
            .remarks = fileField(fields, "remarks"),
            .part = {.recording = fileField(fields, "history"),
                     .fromNs = fileNumber(fields, "from", HistoryPart::kEnd),
                     .toNs = fileNumber(fields, "to", HistoryPart::kEnd)}};
}

} // namespace stopline::replay
