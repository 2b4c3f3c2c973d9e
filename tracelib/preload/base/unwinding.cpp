#include "tracelib/preload/base/unwinding.h"

#include "tracelib/preload/base/guarded_access.h"

#include <unwind.h>

namespace stopline::preload {

Word NativeFrame::savedRegister(int number) const {
    return Word(_Unwind_GetGR(context, number));
}

void forEachFrame(Call<const NativeFrame&> visit) {
    const auto step = [](_Unwind_Context* context, void* data) {
        int interrupted = 0;
        const auto address = Word(_Unwind_GetIPInfo(context, &interrupted));
        // A context's CFA is that of the frame that it has called.
        const NativeFrame frame{address + interrupted, Word(_Unwind_GetCFA(context)), interrupted != 0,
                                context};
        return address != 0 && (*static_cast<decltype(visit)*>(data))(frame) != 0 ? _URC_NO_REASON
                                                                                  : _URC_END_OF_STACK;
    };
    runGuarded([&] { _Unwind_Backtrace(step, &visit); });
}

} // namespace stopline::preload
