// A rank's value log, with its check records and the stored facts about their variables.
#include "replay/model/recording/place_facts.h"
#include "replay/model/recording/value_filter.h"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline;
    const std::string_view log(reinterpret_cast<const char*>(data), size);
    // A stripped export relies on this.
    const std::string stripped =
        replay::withoutSentSamples(replay::withoutValuesOf(trace::ValueKind::Random, log));
    replay::PlaceReader reader;
    if (replay::hasRandomBytes(stripped) || reader.factsOf(QByteArrayView(log).toByteArray()).size() !=
                                                reader.factsOf(QByteArray::fromStdString(stripped)).size()) {
        std::abort();
    }
    return 0;
}
