// Signs the data of an image while it is saved. The recording's seal covers only the descriptions of images.
#pragma once

#include "gdbmi/agent/protocol/checkpoint_image.h"
#include "gdbmi/agent/protocol/image_sum.h"

namespace stopline::replay {

class ImageSigner {
  public:
    ImageSigner();
    void add(std::string_view data) { m_sum.add(data); }
    /// The agent's description with the signature. One that cannot be read stays as it is.
    [[nodiscard]] std::string finish(std::string_view description);

  private:
    std::string m_keyName;
    agent::ImageSum m_sum;
};

} // namespace stopline::replay
