#pragma once

#include "app/widgets/banner.h"
#include "replay/session/api/uses.h"

namespace stopline::app {

class Look;

/// Offers to explain a failed rank. It also offers the search for memory errors after a crash that such an
/// error can cause, and the origin of a bad address.
class MemoryBanner : public Banner {
  public:
    using Access = replay::Uses<replay::RankApi, replay::MemoryApi, replay::FindingApi>;

    MemoryBanner(Access session, Look* look, QWidget* parent);
};

} // namespace stopline::app
