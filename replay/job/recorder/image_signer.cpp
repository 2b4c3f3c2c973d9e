#include "replay/job/recorder/image_signer.h"

#include "gdbmi/agent/protocol/wire.h"
#include "replay/job/recorder/recording_seal.h"

namespace stopline::replay {

ImageSigner::ImageSigner() : m_keyName(newImageKeyName()), m_sum(imageKeyOf(m_keyName)) {}

std::string ImageSigner::finish(std::string_view description) {
    std::string problem;
    std::optional<agent::CheckpointImage> image = agent::decodeImage(description, problem);
    if (!image || !image->hasImageSum()) {
        return std::string(description);
    }
    image->keyName = m_keyName;
    image->signature = m_sum.finish();
    return wire::encode(std::move(*image));
}

} // namespace stopline::replay
